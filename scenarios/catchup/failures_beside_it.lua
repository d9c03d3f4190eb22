-- While a new reader catches up, files that no node has are registered, and their pulls fail. They were registered
-- after its barrier, so catch-up counts no failure. The reader is ready as soon as it has the older files, and its peer
-- has denied having the new ones.
return {
  name = "catchup-failures-beside-it",
  about = "Pulls of newly registered files fail during catch-up. They are not counted as catch-up failures and do not delay readiness.",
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
    c:wait(function() return fresh:status().completed_at ~= 0 end, "1m", "catch-up has finished")
    for number = 1, 3 do writer:propose{ type = "RegisterFile", path = "db/cpu/nowhere-" .. number .. ".parquet" } end
    c:wait(function() return fresh:stats().failed > 0 end, "1m", "a pull has failed")
    c:check(not fresh:has(paths[1]), "catch-up was over before the first failure, so the run proves nothing")
    for _, path in ipairs(paths) do c:wait(function() return fresh:has(path) end, "5m", "the new reader has " .. path) end
    c:wait(function() return fresh:ready() end, "1s", "the reader is ready once it has the older files")
    c:check(fresh:status().catchup_failed == 0, "a failure is counted against catch-up")
  end,
}
