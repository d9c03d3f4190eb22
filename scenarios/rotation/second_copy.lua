-- Replication is asynchronous, so a writer that is lost with its volume takes its newest files with it. With
-- `flush_needs_second_copy` those files were never acknowledged, and each write waits for a peer. Compare the two:
--
--   replisim lag second-copy --vary flush_needs_second_copy=false,true

local STEADY_S = 6

-- Records the mean time that one write takes before the crash.
local function time_writes(c, writer)
  local total_s, count = 0, 0
  while c:now() < STEADY_S - 1 do
    local began_s = c:now()
    if writer:flush{ bytes = c.params.bytes }[1] then
      total_s, count = total_s + c:now() - began_s, count + 1
    end
    c:sleep("500ms")
  end
  if count > 0 then c:metric("acknowledgement, ms", 1000 * total_s / count) end
end

return {
  name = "second-copy",
  about = "A writer crashes under load and loses its volume. With `flush_needs_second_copy`, no acknowledged write is lost.",
  params = { rate = "100/s", bytes = "64KiB" },
  cluster = { writers = 1, readers = 2, config = { flush_needs_second_copy = true } },
  network = { latency = "2ms..5ms" },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local clients = c:clients{ rate = c.params.rate, bytes = c.params.bytes, arrivals = "poisson" }
    c:window("steady")
    time_writes(c, writer)
    c:sleep("500ms..1s")
    c:window("crash")
    writer:kill()
    local successor = writer:replace{ identity = "stable", volume = "lost" }
    c:wait(function() return successor:up() and successor:ready() end, "10m", "the successor is ready")
    c:sleep("5s")
    clients:stop()
    c:sleep("11s") -- The last writes are answered.
  end,
}
