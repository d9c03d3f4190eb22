-- The only holder of a file's new version restarts from a snapshot that names the old one, and cannot replay its log.
-- A starting reader asks it for the file.
return {
  name = "newer-copy-behind-an-old-manifest",
  about = "A node that has not replayed its log does not deny having a newer version.",
  cluster = { writers = 3, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local holder, reader = c:node("writer-2"), c:node("reader-1")
    local path = holder:flush{ bytes = 100 }[1]
    c:settle()
    c:snapshot(holder)
    reader:kill()
    for _, peer in ipairs{ "writer-1", "writer-3" } do
      c:attacker{ on_path = { holder, c:node(peer) } }:drop{ type = "FetchFile", from = peer }
    end
    holder:flush{ path = path, bytes = 200 }
    c:sleep("1s")
    holder:kill()
    c.net:partition(holder, { "writer-1", "writer-3" }, { for_ = "12s" })
    holder:start()
    reader:start()
    c:wait(function() return reader:ready() end)
    c:check(reader:has(path), "the reader is ready without the file")
  end,
}
