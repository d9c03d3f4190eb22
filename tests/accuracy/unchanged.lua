-- unchanged.py runs this with and without --measure-only. `period` is the number of seconds between
-- two rescans or listings.
local function seconds_until(c, condition)
  local began = c:now()
  c:wait(condition, "20m")
  return c:now() - began
end

return {
  name = "unchanged",
  about = "Files arrive during rescans or listings, a reader restarts, and then it loses a file.",
  params = { latency = "100us..200us", period = 5 },
  cluster = { writers = 1, readers = 1, files = { count = 400, bytes = "1KiB" } },
  storage = function(params) return { latency = params.latency } end,
  closing = "short",
  limit = "2h",
  run = function(c)
    local reader, period = c:node("reader-1"), c.params.period
    c:flush{ files = 100, bytes = "1KiB", every = period / 23 }
    reader:kill()
    -- The shortcut notices a lost file as a rescan that began up to a second earlier would. That
    -- error is absolute, so the repair is measured with an interval that is nearer to the default.
    reader:start{ config = { replication_reconciliation_interval_seconds = 30 } }
    c:metric("ready_s", seconds_until(c, function() return reader:ready() end))

    c:sleep((1 + math.random()) * math.max(period, 30))
    local path = c:manifest()[380].path
    reader:remove(path)
    c:metric("repaired_s", seconds_until(c, function() return reader:has(path) end))
  end,
}
