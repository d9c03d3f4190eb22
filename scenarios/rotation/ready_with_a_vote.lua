-- A cluster grows from one pod to three, and as soon as the new ones are ready, the first is lost with its host.
--
-- The leader gives out votes one at a time, a moment after a node joined. Were the new pods ready before that, the
-- lost pod would have had the only vote, and two running pods could never register a file again.
return {
  name = "ready-with-a-vote",
  about = "A cluster that has just grown to three pods survives the loss of its first one.",
  phase = 3,
  cluster = { writers = 1, readers = 0 },
  storage = { sync = "20ms" }, -- each new vote is a log entry, and takes one sync

  run = function(c)
    c:flush{ files = 3, bytes = "64KiB" }
    local second, third = c:add{ role = "writer" }, c:add{ role = "writer" }
    c:wait(function() return second:ready() and third:ready() end, "1m", "the new pods are ready")
    c:writers()[1]:kill{ host = true }
    c:wait(function() return c:leader() ~= nil end, "1m", "two of three pods elect a leader")
    local before = #c:manifest()
    c:flush{ files = 2, bytes = "64KiB" }
    c:settle("5m")
    c:check(#c:manifest() == before + 2, "files flushed afterwards are not registered")
  end,
}
