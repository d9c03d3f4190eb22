-- A writer is killed before its file has another copy. A node with a new id takes over its claim,
-- but is scaled in before it starts. With `writer:delete_pod`, which keeps the id, the run passes.
return {
  name = "limit-unstarted-successor",
  about = "The checker does not excuse a file that a crash has left on a retained claim.",
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  run = function(c)
    local set = c:statefulset{ name = "db", volumeClaimTemplates = {},
      nodes = { "reader-1", "reader-2", "reader-3", "writer-1" } }
    local writer = c:node("writer-1")
    c.net:refuse(writer)
    writer:flush()
    c:sleep("1s")
    writer:replace{ volume = "keep", grace = 0, start_delay = "10s" }
    c:sleep("1s")
    set:scale(3)
  end,
}
