-- Tests c.net, one call at a time: the effect of each, and that healing undoes it.
local stories = {}

local number = 0
local function flush_numbered_file(c, bytes)
  number = number + 1
  return c:flush{ path = "db/file-" .. number .. ".parquet", bytes = bytes or "100KiB" }[1]
end

local function measure_replication_seconds(c, bytes)
  local from = c:now()
  flush_numbered_file(c, bytes)
  c:settle("5m")
  return c:now() - from
end

-- Returns a scenario in which replication takes at least `least` seconds longer, but only while the fault is on.
local function slows(least, set, bytes)
  return function(c)
    measure_replication_seconds(c, bytes)
    local before = measure_replication_seconds(c, bytes)
    set(c, c:node("writer-1"), c:node("reader-1"))
    local during = measure_replication_seconds(c, bytes)
    c.net:heal()
    c:sleep("30s")
    c:settle("5m")
    local after = measure_replication_seconds(c, bytes)
    c:check(during >= before + least, before .. " s before, " .. during .. " s with it")
    c:check(after < before + least, "healing did not end it: " .. after .. " s")
  end
end

stories.latency = slows(0.5, function(c, w, r) c.net:link(w, r, { latency = "200ms" }) end)
stories.jitter = slows(0.05, function(c, w, r) c.net:link(w, r, { jitter = "100ms..200ms" }) end)
stories.bandwidth = slows(0.5, function(c, w, r) c.net:link(w, r, { bandwidth = "1Mbit/s" }) end)
stories.loss = slows(1, function(c, w, r) c.net:link(w, r, { loss = 0.5 }) end, "3MiB")
stories.stall = slows(3, function(c, w, r) c.net:link(w, r, { stall = "4s" }) end)
-- Both request and answer are delayed. Consensus does not use these connections, so it is unaffected.
stories.late = slows(0.95, function(c, w, r) c.net:late(w, r, "500ms") end)
stories.partition = slows(5, function(c, w, r) c.net:partition(w, r, { for_ = "6s" }) end)
stories.oneway = slows(5, function(c, w, r) c.net:partition(w, r, { oneway = true, for_ = "6s" }) end)
stories.isolate = slows(5, function(c, w, r) c.net:isolate(r, { for_ = "6s" }) end)

-- Returns a scenario in which no file is fetched while the fault that `set` injects is active.
local function blocking_fault_scenario(set)
  return function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    measure_replication_seconds(c)
    set(c, writer, reader)
    local path = flush_numbered_file(c)
    c:sleep("6s")
    c:check(not reader:has(path), "the fault changed nothing")
    c.net:heal()
    c:settle("5m")
  end
end

stories.refuse = blocking_fault_scenario(function(c, w) c.net:refuse(w) end)
stories.blackhole = blocking_fault_scenario(function(c, w) c.net:blackhole(w) end)
stories.reset = blocking_fault_scenario(function(c, w, r) c.net:link(w, r, { reset = 1 }) end)
stories.corrupt = blocking_fault_scenario(function(c, w, r) c.net:link(w, r, { corrupt = 1 }) end)

-- Splitting the byte stream causes more events, and yields the same files.
function stories.segment(c)
  local reader = c:node("reader-1")
  local function events(set)
    set()
    local from = c:events(reader)
    measure_replication_seconds(c, 5000)
    return c:events(reader) - from
  end
  local whole = events(function() end)
  local single = events(function() c.net:segment("writer-1", reader, { sizes = { 1 } }) end)
  local sized = events(function() c.net:segment("writer-1", reader, { sizes = { 100, 7 } }) end)
  c:check(single > whole + 4000, single .. " events for single bytes, " .. whole .. " for pieces")
  c:check(sized > whole and sized < single, sized .. " events at given sizes")
  c.net:heal()
  c:check(events(function() end) < whole + 50, "healing did not end it")
end

-- Duplication doubles the consensus messages, and leaves the log the same.
function stories.duplicate(c)
  local reader = c:node("reader-1")
  local function events()
    local from = c:events(reader)
    c:sleep("20s")
    return c:events(reader) - from
  end
  local once = events()
  c.net:link("all", "all", { duplicate = 1 })
  local twice = events()
  c:check(twice > once + once / 3, twice .. " events with duplicates, " .. once .. " without")
  measure_replication_seconds(c)
end

-- While DNS is stale, the service directs joining nodes to addresses that no pod has any more.
function stories.stale_dns(c)
  local function joins()
    for _, node in ipairs(c:nodes()) do
      node:replace{ identity = "stable", volume = "keep", grace = "5s" }
      c:sleep("8s")
    end
    local from = c:now()
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:ready() end, "10m", "the new reader is ready")
    return c:now() - from
  end
  local fresh = joins()
  c.net:stale_dns("2m")
  local stale = joins()
  c:check(stale > fresh + 20, fresh .. " s with fresh names, " .. stale .. " s with stale ones")
  c.net:heal()
  local again = joins()
  c:check(again < fresh + 20, "healing did not end it: " .. again .. " s")
end

-- The address of a replaced pod goes to the next new pod, so a peer that remembers it reaches another node.
function stories.reuse(c)
  local one, two = c:node("reader-1"), c:node("reader-2")
  local function replace(node)
    node:replace{ identity = "stable", volume = "keep", grace = "5s" }
    c:sleep("1s")
    c:wait(function() return node:ready() end, "5m", node.id .. " is back")
  end
  c.net:stale_dns("1m", { reuse = true })
  local old = one.addr
  replace(one)
  c:check(one.addr ~= old, "a pod got its own address again")
  replace(two)
  c:check(two.addr == old, "the old address is nobody's")
  measure_replication_seconds(c)
  c.net:stale_dns("1m")
  old = one.addr
  replace(one)
  replace(two)
  c:check(two.addr ~= old, "addresses are still used again")
  measure_replication_seconds(c)
end

return {
  name = "network",
  about = "Each call of c.net changes what it should, and healing undoes it.",
  params = { story = "latency", readers = 1 },
  cluster = function(params) return { writers = 1, readers = params.readers } end,
  run = function(c) stories[c.params.story](c) end,
}
