-- A copy of a data folder starts at the moment when its original's isolation ends. The leader may not have heard from the
-- original yet, and then admits the copy (behaviour.md 17.3). Seeds 2 and 3 give that order.
return {
  name = "copy-starts-as-isolation-ends",
  about = "A copy may displace an original that has not found the leader again.",
  cluster = { writers = 2, readers = 1 },
  run = function(c)
    c:flush{ bytes = "1KiB" }
    c:settle("1m")
    local original, copy = c:node("reader-1"), c:add{ role = "reader" }
    copy:kill()
    c.net:isolate(original)
    c:sleep("11s")
    copy:restore_volume(original:snapshot_volume(), { from = original })
    c.net:heal()
    copy:start()
    c:sleep("30s")
  end,
}
