-- All holders but the last send a part of each answer, and then stall, drip or break off. Four new readers in turn must
-- find the fast one, each within two fetch timeouts and the time for sampling the others.
local FAULTS = {
  { kind = "stall", after_bytes = "100KiB" },
  { kind = "stall", after_bytes = "1KiB" },
  { kind = "slow-drip", after_bytes = "70KiB" },
  { kind = "short-body", after_bytes = "1KiB" },
}

return {
  name = "several-slow-holders",
  about = "A pull leaves a slow peer for any better one.",
  cluster = { writers = 1, readers = 7, files = { count = 2, bytes = "2MiB" },
    config = { replication_fetch_timeout_ms = 20000 } },
  closing = "short",
  run = function(c)
    local slow = { c:node("writer-1"), table.unpack(c:readers(), 1, 6) }
    for _, fault in ipairs(FAULTS) do
      for _, node in ipairs(slow) do node:hostile(fault) end
      local fresh = c:add{ role = "reader" }
      c:wait(function() return fresh:holds_all() end, "60s", "the files arrive despite " .. fault.kind)
      slow[#slow + 1] = fresh
    end
  end,
}
