-- Bandwidth that several pairs of nodes share. Each case compares the times of copies with arithmetic.
-- The test sim.bandwidth runs every case with small files, and with large ones in coarse and in fine pieces.

---@class BandwidthCase
---@field cluster? table
---@field network? fun(unit: integer): table
---@field run fun(c: replisim.Cluster, unit: integer) `unit` is the size of a file, so a rate of 1 unit copies it in 1 s

--- Waits until the nodes have the file, and checks that the last one got it at about this time.
---@param extra_s? number how much later it may be
local function expect_copies(c, nodes, path, expected_s, extra_s)
  for _, node in ipairs(nodes) do
    c:wait(function() return c:node(node):has(path) end, "1m", "the copy arrives")
  end
  c:check(c:now() > expected_s * 0.97 and c:now() < expected_s * 1.05 + 0.1 + (extra_s or 0),
    ("the copies took %.3f s instead of %.3f s"):format(c:now(), expected_s))
end

local function flush(c, bytes, writer) return c:node(writer or "writer-1"):flush{ bytes = bytes }[1] end

local function share(c, rate) c.net:link("writer-1", c:readers(), { shared_bandwidth = rate }) end

local ZONES = { ["writer-1"] = "a", ["reader-1"] = "a", ["reader-2"] = "b", ["reader-3"] = "c" }

---@type table<string, BandwidthCase>
local CASES = {
  equal_shares = { run = function(c, unit)
    share(c, unit)
    local path = flush(c, unit)
    c:sleep(2.5)
    for _, reader in ipairs(c:readers()) do c:check(not reader:has(path), "no copy is served first") end
    expect_copies(c, c:readers(), path, 3)
  end },
  -- The first file has half of its bytes left when the second begins, and then gets half of the pipe.
  staggered = { run = function(c, unit)
    share(c, unit)
    local first = flush(c, unit)
    c:sleep(1.5 - c:now())
    local second = flush(c, unit)
    expect_copies(c, c:readers(), first, 4.5)
    expect_copies(c, c:readers(), second, 6)
  end },
  directions_are_separate = { cluster = { writers = 2, readers = 0 }, run = function(c, unit)
    c.net:link("writer-1", "writer-2", { shared_bandwidth = unit // 2 })
    local there, back = flush(c, unit), flush(c, unit, "writer-2")
    expect_copies(c, { "writer-2" }, there, 2)
    expect_copies(c, { "writer-1" }, back, 2)
  end },
  all_share_one_pipe = { cluster = { writers = 2, readers = 0 }, run = function(c, unit)
    c.net:link("all", "all", { shared_bandwidth = unit // 2 })
    local there = flush(c, unit)
    flush(c, unit, "writer-2")
    expect_copies(c, { "writer-2" }, there, 4)
  end },
  node_is_slower = { network = function(unit) return { bandwidth = unit } end, run = function(c, unit)
    share(c, 2 * unit)
    expect_copies(c, c:readers(), flush(c, unit), 3)
  end },
  pipe_is_slower = { network = function(unit) return { bandwidth = 2 * unit } end, run = function(c, unit)
    share(c, unit)
    expect_copies(c, c:readers(), flush(c, unit), 3)
  end },
  -- The pipe holds two readers to a tenth each, so the third gets the other 0.8 of the writer's link. On that link
  -- the two run ahead by their window, or by a coarse piece of 2 s. The readers cannot fetch from each other.
  others_get_the_rest = { network = function(unit) return { bandwidth = unit } end, run = function(c, unit)
    c.net:link("writer-1", { "reader-1", "reader-2" }, { shared_bandwidth = unit // 5 })
    c.net:partition({ "reader-1", "reader-2" }, "reader-3")
    c.net:partition("reader-1", "reader-2")
    local path = flush(c, 4 * unit)
    expect_copies(c, { "reader-3" }, path, 5, 2 * math.max(2 ^ 19 / unit, 0.4) / 0.8)
    expect_copies(c, c:readers(), path, 40)
  end },
  pairs_are_slower = { run = function(c, unit)
    c.net:link("writer-1", c:readers(), { shared_bandwidth = unit, bandwidth = unit // 4 })
    expect_copies(c, c:readers(), flush(c, unit), 4)
  end },
  -- The cut reader takes at most its window from the others.
  partition = { run = function(c, unit)
    share(c, unit)
    local path = flush(c, 4 * unit)
    c:sleep(3)
    c.net:partition("writer-1", "reader-3")
    expect_copies(c, { "reader-1", "reader-2" }, path, 9 + 2 ^ 18 / unit, 2 ^ 18 / unit)
  end },
  late_keeps_the_pipe = { run = function(c, unit)
    share(c, unit)
    c.net:late("writer-1", c:readers(), "100us")
    expect_copies(c, c:readers(), flush(c, unit), 3)
  end },
  faster_pipe = { run = function(c, unit)
    share(c, unit)
    local path = flush(c, unit)
    c:sleep(1)
    share(c, 2 * unit)
    expect_copies(c, c:readers(), path, 2)
  end },
  one_pair_leaves = { run = function(c, unit)
    share(c, unit)
    local path = flush(c, unit)
    c:sleep(1.5)
    c.net:link("writer-1", "reader-1", {})
    expect_copies(c, { "reader-1" }, path, 1.55)
    expect_copies(c, c:readers(), path, 2.5)
  end },
  healed = { run = function(c, unit)
    share(c, unit // 100)
    local path = flush(c, unit)
    c:sleep(2)
    c.net:heal()
    expect_copies(c, c:readers(), path, 2.05)
  end },
  -- Heartbeats and consensus do not wait behind twelve transfers.
  small_messages = { run = function(c, unit)
    share(c, unit)
    local leader, paths = c:leader(), c:flush{ files = 4, bytes = 2 * unit }
    c:always("the leader stays", function() return c:leader() == leader end)
    c:sleep(10)
    local before = c:now()
    c:delete(flush(c, 100))
    c:check(c:now() - before < 0.2, "a commit passes the full pipe")
    expect_copies(c, c:readers(), paths[4], 24)
  end },
  -- Traffic within a zone is free, and both other zones share the exit of the writer's.
  zones = { cluster = { zones = ZONES }, network = function(unit) return { zone_bandwidth = unit } end,
    run = function(c, unit)
      c.net:heal()
      local path = flush(c, unit)
      expect_copies(c, { "reader-1" }, path, 0.02)
      expect_copies(c, c:readers(), path, 2)
    end },
  -- A node that is added later shares the entrance of its zone.
  one_zone = { cluster = { zones = ZONES }, network = function(unit) return { zone_bandwidth = { b = unit } } end,
    run = function(c, unit)
      local added = c:add{ zone = "b" }
      c:sleep(3)
      local path = flush(c, unit)
      expect_copies(c, { "reader-1", "reader-3" }, path, 3.05)
      expect_copies(c, { "reader-2", added }, path, 5)
    end },
  -- The final checks allow for a slow zone, which they cannot heal.
  slow_zone = { cluster = { zones = ZONES }, network = function(unit) return { zone_bandwidth = unit // 20 } end,
    run = function(c, unit) c:flush{ files = 2, bytes = unit } end },
}

return {
  name = "bandwidth",
  about = "Transfers share a pipe equally, together with all other limits.",
  params = { case = "", unit = 1000000 },
  closing = "short",
  cluster = function(params) return (CASES[params.case] or {}).cluster end,
  network = function(params)
    local network = (CASES[params.case] or {}).network
    network = network and network(params.unit) or {}
    network.latency = "100us"
    return network
  end,

  run = function(c)
    if c.params.case ~= "" then return CASES[c.params.case].run(c, c.params.unit) end
    for name in pairs(CASES) do print(name) end
  end,
}
