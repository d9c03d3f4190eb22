-- Each version is replaced within max_staleness, but the reader's copy keeps getting older.
return {
  name = "rewrites-of-an-unreachable-file",
  about = "A reader that cannot fetch a file becomes stale, even if that file keeps changing.",
  params = { change = "rewrite" },
  cluster = { writers = 1, readers = 1, config = { max_staleness = "8s" } },
  closing = "short",
  run = function(c)
    local writer, path = c:node("writer-1"), c:flush{ bytes = 100 }[1]
    c:settle()
    c.net:refuse(writer, { for_ = "40s" })
    for _ = 1, 12 do
      if c.params.change == "rewrite" then writer:rewrite(path) else writer:flush{ path = path } end
      c:sleep("3s")
    end
  end,
}
