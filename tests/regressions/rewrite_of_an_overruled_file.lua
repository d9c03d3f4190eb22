-- A forced cluster has undone a file, and remembers an earlier deletion of its path. A writer that was cut off has an
-- unregistered rewrite of that file, which is refused and removed.
return {
  name = "rewrite-of-an-overruled-file",
  about = "The history of a forced cluster prevails over the rewrite of an undone file, as over the file itself.",
  cluster = { writers = 2, readers = 3, leader = "writer-1" },
  closing = "short",
  expect = { lost = 1, may_have_no_effect = { "net:isolate" } },
  run = function(c)
    local writer, survivor = c:node("writer-2"), c:node("reader-1")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c:delete(path)
    c:sleep("1s")
    survivor:kill{ host = false }
    writer:flush{ path = path, bytes = 200 }
    c:sleep("1s")
    c.net:isolate(writer)
    writer:rewrite(path)
    for _, name in ipairs{ "writer-1", "writer-2", "reader-2", "reader-3" } do c:node(name):kill{ host = false } end
    c.net:heal()
    survivor:start{ force_new_cluster = true }
    writer:start()
    c:sleep("15s")
    c:check(writer:sha256(path) == nil, "the rewrite is not removed")
  end,
}
