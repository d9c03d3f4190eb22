-- A writer starts with many notes of unregistered files, without a leader, on a disk that sometimes fails. After each
-- failure it rereads the notes from the start. Files that it has queued already must not be queued again: the registrar
-- would be full within minutes, and new files would be refused.
return {
  name = "storage-notes-read-again-and-again",
  about = "Disk errors make a writer reread its notes of unregistered files many times. Each file is queued only once, so new flushes are still accepted.",
  params = { files = 150 },
  cluster = function(p) return { writers = 2, readers = 1, files = { count = p.files, bytes = 100 } } end,
  closing = "short",

  run = function(c)
    local writer, newest = c:node("writer-2"), {}
    c.net:isolate(writer)
    for _, file in ipairs(c:manifest()) do
      writer:rewrite(file.path)
      newest[file.path] = writer:sha256(file.path)
    end
    writer:kill{ host = true }
    writer:disk{ stat_error = 0.1 }
    writer:start()
    c:sleep("3m")
    writer:disk{}
    c:check(#writer:flush{ bytes = 100 } == 1, "a new file is refused")
    c.net:heal()
    c:settle("2m")
    for path, sha256 in pairs(newest) do
      c:check(c:node("reader-1"):sha256(path) == sha256, "the rewrite of " .. path .. " is lost")
    end
  end,
}
