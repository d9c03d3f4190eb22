-- The backup is from a stop of the peer, so its log makes the node the sole voter. The node is restored during the
-- peer's next stop, and cannot tell that from an ordinary restart.
---@type replisim.Scenario
return {
  name = "limit-restored-sole-voter",
  about = "Restoring one of two nodes while its peer is down loses a committed file.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, peer = c:node("writer-1"), c:node("reader-1")
    peer:stop()
    local backup = writer:snapshot_volume()
    peer:start()
    writer:flush{ bytes = 100 }
    c:settle()
    peer:stop()
    writer:kill()
    assert(writer:restore_volume(backup))
    writer:start()
    c:sleep("20s")
    peer:start()
  end,
}
