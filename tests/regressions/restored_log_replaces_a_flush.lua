-- Two flushes of one path are in the log, but not committed, when all volumes are restored. The new leader commits both.
return {
  name = "restored-log-replaces-a-flush",
  about = "A flush that a restored log registers and replaces is not forgotten.",
  cluster = { writers = 2, readers = 0, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local nodes = { c:node("writer-1"), c:node("writer-2") }
    local path = c:flush{ bytes = 100 }[1]
    c:settle()
    nodes[2]:disk{ slow = "300ms" }
    nodes[2]:flush{ path = path, bytes = 200 }
    c:sleep("20ms")
    nodes[1]:flush{ path = path, bytes = 300 }
    c:sleep("20ms")
    local snapshots = { nodes[1]:snapshot_volume(), nodes[2]:snapshot_volume() }
    for _, node in ipairs(nodes) do node:kill() end
    nodes[2]:disk{}
    for index, node in ipairs(nodes) do node:restore_volume(snapshots[index]) end
    for _, node in ipairs(nodes) do node:start() end
    c:sleep("10s")
  end,
}
