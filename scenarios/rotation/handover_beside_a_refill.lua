-- New readers are filling their volumes from a writer when it is stopped with files that no other node has. The old
-- files are safe on the first reader, so the writer's link must not be spent on them.
return {
  name = "rotation-handover-beside-a-refill",
  about = "A stopping writer sends its new files before those that a peer already has.",
  cluster = { writers = 1, readers = 1, files = { count = 24, bytes = "6MiB" },
    seeds = { "writer-1" }, config = { shutdown_timeout = 8 } },
  network = { bandwidth = "100Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local first = c:node("reader-1")
    c.net:refuse(first) -- the new readers can fetch only from the writer
    local new = { c:add{}, c:add{}, c:add{} }
    c:sleep("1s")
    -- These files need the whole link for 6 of the 8 seconds.
    for _, path in ipairs(c:flush{ files = 4, bytes = "18MiB" }) do
      c:check(not first:has(path), "only the writer has the new files")
    end
    for _, reader in ipairs(new) do
      c:check(reader:stats().inflight_count > 0, "each new reader is fetching from the writer")
      c:check(not reader:ready(), "the new readers are still filling their volumes")
    end
    c.net:refuse(first, false)
    c:node("writer-1"):stop{ volume = "lost" }
  end,
}
