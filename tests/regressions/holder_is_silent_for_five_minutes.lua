-- Consensus works, but the peer port of the only holder of a file cannot be reached, and its heartbeats do not arrive.
return {
  name = "holder-is-silent-for-five-minutes",
  about = "A node does not give up a file whose holder has sent Raft messages in the last five minutes.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }
    for _, type in ipairs{ "Heartbeat", "FetchFile" } do attacker:drop{ type = type } end
    local path = c:flush{ bytes = 100 }[1]
    reader:kill()
    reader:start()
    c:always("the reader is not ready without the file", function()
      return reader:has(path) or not reader:ready()
    end, { every = "1s" })
    c:sleep("12m")
    c:check(reader:members()["writer-1"] == "dead" and not reader:has(path), "the holder is not silent")
    attacker:stop()
    c:wait(function() return reader:ready() end, "1m", "the reader catches up")
  end,
}
