-- New readers are filling their volumes from a writer when it is stopped with files that no other node has. The old
-- files are safe on the first reader, so the writer's link must not be spent on them.
return {
  name = "rotation-handover-beside-a-refill",
  about = "A stopping writer sends its new files before those that a peer already has.",
  cluster = { writers = 1, readers = 1, files = { count = 24, bytes = "6MiB" },
    config = { shutdown_timeout = 8 } },
  network = { bandwidth = "100Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local new = { c:add{}, c:add{}, c:add{} }
    c:sleep("1s")
    c:flush{ files = 4, bytes = "12MiB" }
    c:check(not new[1]:ready(), "the new readers are still filling their volumes")
    c:node("writer-1"):stop{ volume = "lost" }
  end,
}
