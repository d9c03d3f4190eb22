-- Another program writes a file under the name of a merged source. The node finds it wrong when it looks for stand-ins.
return {
  name = "foreign-file-named-like-a-source",
  about = "no-resurrection ignores a file that was put there after the deletion, even once the node has read it.",
  cluster = { writers = 1, readers = 1, config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  expect = { lost = 2 },
  run = function(c)
    local reader = c:node("reader-1")
    local source = c:flush{ files = 2, bytes = 1000 }[1]
    local output = assert(c:compact{ inputs = 2 })
    c:sleep("3s")
    reader:put(source, 100)
    for _, node in ipairs(c:nodes()) do node:remove(output) end
    reader:scrub()
    c:sleep("3s")
    c:delete(output)
    c:sleep("15s")
    c:check(reader:sha256(source) ~= nil, "the node has removed the file")
  end,
}
