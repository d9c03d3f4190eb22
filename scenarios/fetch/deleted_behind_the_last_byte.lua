-- A server stops sending a deleted file, so most deletions end a transfer on the server's side. Here the whole body has
-- been sent and waits for the reader's slow disk. Files are deleted at each stage of a pull, from the first disk check
-- until after the rename: none may be published after its deletion, and none may remain.
return {
  name = "fetch-deleted-behind-the-last-byte",
  about = "Files are deleted at each stage of a pull, after their last byte was sent. None is published after its deletion, and none stays on disk.",
  phase = 3,
  params = { slow = "400ms" },
  cluster = { writers = 1, readers = 1, consensus = "ideal" },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ slow = c.params.slow }
    for step = 1, 12 do
      local path = c:flush{ bytes = "1KiB" }[1]
      c:sleep(step * 0.2)
      c:delete(path)
      c:sleep("5s")
      c:check(not reader:sha256(path), "deleted after " .. step * 200 .. " ms, and still there")
    end
    local stats = reader:stats()
    c:check(stats.obsolete > 0 and stats.pulled > 0, "the deletions do not cover a whole pull, so the run proves nothing")
  end,
}
