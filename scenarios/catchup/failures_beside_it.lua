-- While a new reader catches up, files that no node has are registered, and their pulls fail. They were registered
-- after its barrier, so they count as ordinary lag. Each pull is tracked separately: the reader is ready as soon as it
-- has the older files, and catch-up counts no failure.
return {
  name = "catchup-failures-beside-it",
  about = "Pulls of new files that fail during catch-up are no failures of catch-up, and do not delay readiness.",
  phase = 3,
  params = { files = 2, bytes = "2MiB" },
  cluster = { writers = 1, readers = 0 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local paths = writer:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("1m")
    local fresh = c:add{ role = "reader" }
    c.net:link(writer, fresh, { bandwidth = "2Mbit/s" })
    c:wait(function() return fresh:status().completed_at ~= 0 end, "1m", "the walk never ended")
    for number = 1, 3 do writer:propose{ type = "RegisterFile", path = "db/cpu/nowhere-" .. number .. ".parquet" } end
    c:wait(function() return fresh:stats().failed > 0 end, "1m", "no pull fails")
    c:check(not fresh:has(paths[1]), "catch-up was over before the first failure: nothing is shown")
    for _, path in ipairs(paths) do c:wait(function() return fresh:has(path) end, "5m", path .. " does not come") end
    c:wait(function() return fresh:ready() end, "1s", "the reader has what catch-up owes, and is not ready")
    c:check(fresh:status().catchup_failed == 0, "a failure is charged to catch-up")
  end,
}
