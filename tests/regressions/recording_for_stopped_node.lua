-- An attacker records a consensus message while its addressee is down. No later process of that node accepts it.
return {
  name = "recording-for-stopped-node",
  about = "A consensus message that was sent to a stopped node is not valid for its later processes.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }
    reader:kill{ host = false }
    local recording = attacker:capture{ type = "AppendEntries", to = reader }
    for _ = 1, 2 do
      reader:start()
      c:sleep("1s")
      attacker:replay(recording)
      c:sleep("100ms")
      reader:kill{ host = false }
    end
    reader:start()
    c:settle("1m")
  end,
}
