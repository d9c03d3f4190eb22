-- A peer verifies its copy for a stopping node, and finds it damaged while the stop waits for another file. The node
-- keeps running until the peer has fetched the damaged file again.
return {
  name = "copy-lost-during-handover",
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local verified = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    writer:hostile{ kind = "wrong-hash" }
    local late = writer:flush{ bytes = "1KiB" }[1]
    c:go(function() writer:stop() end)
    c:sleep("2s")
    reader:corrupt(verified)
    reader:scrub()
    c:sleep("2s")
    writer:hostile{ kind = "wrong-hash", paths = { verified } }
    c:sleep("8s")
    c:check(reader:has(late), "the reader lacks the late file")
    c:check(writer:up(), "the writer has left with the last intact copy")
    writer:hostile()
    c:sleep("30s")
    writer:start()
    c:settle("1m")
  end,
}
