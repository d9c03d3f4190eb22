-- The offset of each fetch is changed in flight, in requests that are otherwise honest and fresh. In Arc no MAC covers
-- it, so the origin serves a tail that was not requested. The second MAC of `current` covers it: the request is refused
-- like any forged one, and the file arrives once the attacker is gone.
return {
  name = "security-tamper-offset",
  about = "An attacker changes the offset of fetch requests in flight. They are refused; `arc` serves a "
    .. "part of the file.",
  phase = 3,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    a:tamper{ type = "FetchFile", from = reader, to = writer, fields = { byte_offset = 7 } }
    local ack
    c:go(function() ack = a:capture{ type = "FetchFileAck", from = writer, to = reader } end)
    c:flush{ files = 1, bytes = "100KiB" }
    c:sleep("5s")
    c:check(ack ~= nil, "no fetch was answered")
    c:check(not ack or ack.fields.status ~= "ok", "the writer served an unsigned offset")
    a:stop()
    c:settle("5m")
  end,
}
