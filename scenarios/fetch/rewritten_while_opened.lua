-- A server has found a file in its manifest, and waits for its disk to open it. Meanwhile another writer replaces
-- that version. The server must send none of it, and must not keep pointers into the freed manifest entry, which the
-- build with sanitizers would detect.
return {
  name = "fetch-rewritten-while-opened",
  about = "A file is replaced while the server is opening it. The old version is not sent, and the new one arrives.",
  -- The ideal consensus keeps no log on the disk, so the server learns of the rewrite although its disk is stuck.
  cluster = { writers = 2, readers = 1, consensus = "ideal" },
  closing = "short",
  expect = { lost = 1 }, -- the server's own rewrite

  run = function(c)
    local server, other, reader = c:node("writer-2"), c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { server, reader } }
    local path = server:flush{}[1]
    c:settle("1m")
    server:disk{ stuck = "3s" }
    reader:remove(path)
    reader:scrub()
    a:capture{ type = "FetchFile", from = reader }
    c:sleep("100ms")
    local before = reader:stats()
    other:rewrite(path, { bytes = "1KiB" })
    c:sleep("4s")
    c:settle("1m")
    c:check(reader:stats().obsolete > before.obsolete, "no fetch was overtaken, so the run proves nothing")
    c:check(reader:stats().body_bytes - before.body_bytes == 1024, "bytes of the old version were accepted")

    -- A node keeps the entry of a file that it has verified. After its own rewrite, only the manifest has the old one.
    path = server:flush{}[1]
    c:settle("1m")
    c:attacker{ on_path = { server, other } }:drop{ type = "ForwardApply", for_ = "4s" }
    server:rewrite(path, { bytes = "1KiB" })
    server:disk{ stuck = "3s" }
    reader:remove(path)
    reader:scrub()
    c:sleep("100ms")
    other:rewrite(path, { bytes = "2KiB" })
    c:sleep("4s")
    c:settle("1m")
  end,
}
