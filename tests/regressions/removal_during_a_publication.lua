-- A file is deleted while the reader publishes it. The disk cannot be interrupted, and the reader is frozen just after
-- the grace of the deletion has ended.
return {
  name = "removal-during-a-publication",
  about = "A node removes a deleted file only after its publication has ended.",
  cluster = { writers = 1, readers = 2, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ uninterruptible = "700ms", reorder = "700ms" }
    for _ = 1, 5 do
      local path = c:flush{ bytes = 100 }[1]
      c:check(c:wait_event("download-verified", { node = reader }), "the reader does not download the file")
      c:delete(path)
      c:sleep("600ms")
      reader:pause("2s")
      c:sleep("5s")
    end
    reader:disk{}
  end,
}
