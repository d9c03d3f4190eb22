-- The writer is not the leader. Before phase 4, a registration on a follower returns success and does nothing: no other
-- node ever learns of this writer's files.
return {
  name = "reference-follower-origin",
  about = "In `phase2` and `phase3`, a writer that is not the leader reports success but registers nothing, "
    .. "so its files are never replicated.",
  params = { files = 3 },
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  breaks = { phase2 = "registers-all", phase3 = "registers-all" },

  run = function(c)
    c:node("writer-1"):flush{ files = c.params.files }
    c:sleep("30s")
  end,
}
