-- One of six members answers each fetch with an ack and then stalls; its heartbeats are normal. The origin of the files
-- is down, so a new reader asks the others in random order, and hits the stalling one for about every fifth file. If it
-- did not remember that, it would lose a worker for a whole timeout each time, and with 400 files be ready only after
-- 18 minutes. It may lose one timeout in total.
return {
  name = "security-hostile-one-of-six",
  about = "One of six members stalls after every ack. It delays a new reader by only one timeout, because "
    .. "stalled peers are asked last.",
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
    c:wait(function() return fresh:ready() end, "3m", "the new reader is ready")
    c:metric("ready_after_s", c:now() - began)
    c:check(c:now() - began > 30, "the silent member was never asked, so the run proves nothing")
  end,
}
