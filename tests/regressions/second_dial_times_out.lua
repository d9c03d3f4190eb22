-- A slow peer names its new process, and is cut off before the reader has connected again.
return {
  name = "second-dial-times-out",
  about = "every-wait-bounded gives the repeated connection of a fetch its own limit.",
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    c:settle("1m")
    local attacker = c:attacker{ on_path = { writer, reader } }
    attacker:drop{ type = "Heartbeat", from = reader, for_ = "5s" }
    writer:kill()
    writer:start()
    c:wait(function() return writer:ready() end, "1s", "the writer is ready")
    c.net:link(reader, writer, { latency = "400ms" })
    writer:flush()
    local refusal = attacker:capture{ type = "FetchFileAck", from = writer, to = reader }
    c:check(refusal.fields.process ~= nil, "the writer does not name its process")
    c.net:partition(reader, writer, { oneway = true, for_ = "15s" })
    c:settle("1m")
  end,
}
