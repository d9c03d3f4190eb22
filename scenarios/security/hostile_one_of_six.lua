-- One of six members answers each fetch with an ack and then stalls; its heartbeats are normal. The origin of the files
-- is down, so a new reader asks the others in random order, and hits the stalling one for about every fifth file. If it
-- did not remember that, it would lose a worker for a whole timeout each time, and with 400 files be ready only after
-- 18 minutes. It may lose one timeout in total.
return {
  name = "security-hostile-one-of-six",
  about = "One silent member delays a new reader by one time-out, however many files it needs, because peers "
    .. "that stalled are asked last.",
  phase = 4,
  params = { files = 400 },
  cluster = { writers = 2, readers = 4 },
  closing = "short",
  limit = "1h",

  run = function(c)
    c:flush{ files = c.params.files, bytes = "10KiB" }
    c:settle("1m")
    c:node("reader-1"):hostile{ kind = "stall" }
    c:node("writer-1"):stop{}
    local began, fresh = c:now(), c:add{ role = "reader" }
    c:wait(function() return fresh:ready() end, "3m", "one silent member holds up the new reader file by file")
    c:metric("ready_after_s", c:now() - began)
    c:check(c:now() - began > 30, "the silent member was never asked: nothing is shown")
  end,
}
