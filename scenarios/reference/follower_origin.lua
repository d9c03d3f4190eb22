-- The writer is not the leader. Before phase 4, a registration on a follower returns success and does nothing: no other
-- node ever learns of this writer's files.
return {
  name = "reference-follower-origin",
  about = "In phases 2 and 3 a writer that does not lead registers nothing and reports success, so no other "
    .. "node gets its files.",
  params = { files = 3 },
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  breaks = { phase2 = "registers-all", phase3 = "registers-all" },

  run = function(c)
    c:node("writer-1"):flush{ files = c.params.files }
    c:sleep("30s")
  end,
}
