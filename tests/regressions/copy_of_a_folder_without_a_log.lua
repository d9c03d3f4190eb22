-- A volume is copied after its node has started, and before it has stored a log, as when an image is made that way.
-- No peer can tell such folders apart, so they must not share a raft id: one of the nodes would never get the log.
return {
  name = "regression-copy-of-a-folder-without-a-log",
  about = "A node and the copy of its still empty data folder both become members.",
  closing = "short",
  cluster = { writers = 3, readers = 0 },

  run = function(c)
    local original, copy = c:add{ role = "writer" }, c:add{ role = "writer" }
    copy:kill()
    copy:restore_volume(original:snapshot_volume(), { from = original })
    copy:start()
    c:flush{ files = 2, bytes = "1KiB" }
    c:wait(function() return original:ready() and copy:ready() end, "1m", "both nodes are ready")
    c:settle("1m")
  end,
}
