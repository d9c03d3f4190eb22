-- All volumes are restored to a time at which the output of a merge still waited. One source is then removed from
-- every disk, and another is deleted, so the merge is given up.
return {
  name = "restored-merge-is-taken-back",
  about = "A merge output that waits again after a restore is not a copy of its sources.",
  cluster = { writers = 1, readers = 1, leader = "writer-1" },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local nodes = { c:node("writer-1"), c:node("reader-1") }
    local paths = c:flush{ files = 2, bytes = 1000 }
    c:settle()
    c:go(function() c:compact{ inputs = 2 } end)
    c:check(c:wait_event("download-begin", { node = nodes[2] }), "the reader does not ask for the output")
    local snapshots = { nodes[1]:snapshot_volume(), nodes[2]:snapshot_volume() }
    c:settle()
    for _, node in ipairs(nodes) do node:kill() end
    for index, node in ipairs(nodes) do
      node:restore_volume(snapshots[index])
      node:remove(paths[1])
    end
    c:attacker{ on_path = nodes }:drop{ type = "FetchFile", from = nodes[1] }
    for _, node in ipairs(nodes) do node:start() end
    c:check(c:wait_event("download-published", { node = nodes[2] }), "the reader does not fetch the output again")
    c:delete(paths[2])
    c:sleep("10s")
  end,
}
