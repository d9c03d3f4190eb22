-- A cut-off leader appends a flush that replaces a file, while the other nodes commit a rewrite of that file. The
-- former leader then forces a new cluster, and deletes the path. A node that was down still has the replaced version.
return {
  name = "forced-log-replaces-a-rewritten-file",
  about = "A version that a forced log has replaced may be removed, although its rewrite was undone.",
  cluster = { writers = 3, readers = 2, leader = "writer-1" },
  closing = "short",
  expect = { lost = 2 },
  run = function(c)
    local survivor, laggard = c:node("writer-1"), c:node("reader-1")
    local path = survivor:flush{ bytes = 100 }[1]
    c:settle()
    survivor:flush{ path = path, bytes = 150 } -- The checker excuses the first file under a new name.
    c:settle()
    laggard:kill()
    c.net:isolate(survivor)
    survivor:flush{ path = path, bytes = 200 }
    c:sleep("6s")
    c:node("writer-2"):rewrite(path)
    c:sleep("2s")
    for _, name in ipairs{ "writer-2", "writer-3", "reader-2" } do c:node(name):kill{ host = false } end
    survivor:kill()
    c.net:heal()
    survivor:start{ force_new_cluster = true }
    c:sleep("5s")
    c:delete(path)
    laggard:start()
    c:sleep("10s")
    c:check(laggard:sha256(path) == nil, "the replaced version is not removed")
  end,
}
