-- Consensus works, but the peer port of the only holder of a file cannot be reached, and its heartbeats do not arrive.
return {
  name = "holder-is-silent-for-five-minutes",
  about = "A node may give up a file whose holder runs but has been silent for five minutes.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }
    for _, type in ipairs{ "Heartbeat", "FetchFile" } do attacker:drop{ type = type } end
    c:flush{ bytes = 100 }
    reader:kill()
    reader:start()
    c:wait(function() return reader:ready() end, "10m", "the reader gives the file up")
  end,
}
