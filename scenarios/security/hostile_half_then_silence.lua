-- A member sends more than a third of each body and then stalls. A reader that judged peers by the amount sent would
-- consider it merely slow, ask it again for the next file, and lose a worker for a minute each time. The first attempt
-- that ends in silence must be enough to mark the peer as stalled.
return {
  name = "security-hostile-half-then-silence",
  about = "A hostile member stalls in the middle of every transfer. It delays a new reader by only one timeout.",
  phase = 4,
  params = { files = 100, size = "24KiB", after = "16KiB" },
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  limit = "1h",

  run = function(c)
    c:flush{ files = c.params.files, bytes = c.params.size }
    c:settle("1m")
    c:node("reader-1"):hostile{ kind = "stall", after_bytes = c.params.after }
    c:node("writer-1"):stop{}
    local began, fresh = c:now(), c:add{ role = "reader" }
    c:wait(function() return fresh:ready() end, "3m", "the new reader is ready")
    c:metric("ready_after_s", c:now() - began)
    c:check(c:now() - began > 30, "the hostile member was never asked, so the run proves nothing")
  end,
}
