-- A copy has taken the place of a paused node, and restarts just after that node has resumed. The node table has DNS
-- names instead of IP addresses.
return {
  name = "copy-restarts-under-a-dns-name",
  about = "own-folder recognises a copy that has displaced its original by the address that it advertises.",
  closing = "short",
  cluster = { writers = 3, readers = 0, leader = "writer-1", advertise = "name" },
  run = function(c)
    local original, copy = c:node("writer-2"), c:add{ role = "writer" }
    copy:kill()
    copy:restore_volume(original:snapshot_volume(), { from = original })
    original:pause("60s")
    local resume_s = c:now() + 60
    copy:start()
    c:wait(function() return copy:ready() end, "59s", "the copy takes the place of the original")
    c:sleep(resume_s + 0.003 - c:now())
    copy:kill{ host = false }
    copy:start()
    c:wait(function() return copy:ready() and not original:up() end, "1m", "the original exits")
  end,
}
