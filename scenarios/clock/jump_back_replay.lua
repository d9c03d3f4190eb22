-- An attacker records a request and waits until its timestamp is stale. Then the server's clock is set back by ten
-- minutes, so the timestamp is valid again. A server that keeps nonces for a fixed time, or not at all, serves the
-- request twice. One that tracks up to which timestamp it has dropped nonces does not.
return {
  name = "clock-jump-back-replay",
  about = "A server's clock is set back, so an old request looks fresh again. The server still refuses a replay of that request.",
  phase = 3,
  params = { back = "10m" },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "no-replay", phase3 = "no-replay", phase2 = "no-replay" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    local paths = c:flush{ files = 1, bytes = "100KiB" }
    c:settle("1m")
    c:check(cap ~= nil, "no fetch was captured")
    if not cap then return end
    c:sleep("10m")
    c:flush{ files = 2 } -- triggers the sweep in nonce caches that are swept only during a request
    c:settle("1m")
    local stale = a:replay(cap, { to = writer })
    c:check(stale and stale.status ~= "ok", "a request that is ten minutes old was not refused")
    writer:clock{ jump = "-" .. c.params.back }
    local again = a:replay(cap, { to = writer })
    c:check(again and again.status ~= "ok", "the clock went back, and the used request was served again")
    c:check(again and again.body_bytes == 0, "a replayed request received file data")
    writer:clock{ jump = c.params.back }
    c:settle("5m")
    c:check(reader:has(paths[1]), "the file is gone")
  end,
}
