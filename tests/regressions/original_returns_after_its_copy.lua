-- A copy has taken the place of a node that was down. The original then starts at its recorded address, and its peers
-- report the copy. It must not stand for election meanwhile, since peers follow the later of two processes.
return {
  name = "regression-original-returns-after-its-copy",
  about = "A node whose copy has taken its place stays out of consensus until it ends.",
  closing = "short",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },

  run = function(c)
    local original, copy = c:node("writer-2"), c:add{ role = "writer" }
    copy:kill()
    original:kill()
    copy:restore_volume(original:snapshot_volume(), { from = original })
    copy:start()
    c:wait(function() return copy:ready() end, "1m", "the copy takes the place of the original")
    c:flush{ files = 2, bytes = "1KiB" }
    c:sleep("2s")
    original:start()
    c:sleep("20s")
    c:check(copy:ready() and not original:up(), "the original has displaced its copy")
  end,
}
