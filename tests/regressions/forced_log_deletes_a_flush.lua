-- A leader is cut off, and appends a new version of a file. It holds back the deletion that follows, since that version
-- is not applied. A new cluster is then forced on it.
return {
  name = "forced-log-deletes-a-flush",
  about = "A flush that a forced log registers is not forgotten, and can be deleted.",
  cluster = { writers = 1, readers = 2, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local path = c:flush{ bytes = 100 }[1]
    c:settle()
    for _, node in ipairs(c:nodes{ role = "reader" }) do node:kill() end
    c:go(function() writer:flush{ path = path, bytes = 200 } end)
    c:sleep("50ms")
    local flushed = writer:sha256(path)
    c:go(function() writer:propose{ type = "DeleteFile", path = path } end)
    c:sleep("50ms")
    writer:kill{ host = false }
    writer:start{ force_new_cluster = true }
    c:sleep("5s")
    c:check(c:manifest()[1].sha256 == flushed, "the forced log does not end with the flush")
    c:delete(path)
    c:sleep("2s")
    c:check(writer:sha256(path) == nil, "the deleted file is still there")
  end,
}
