-- A writer starts with many notes of unregistered files, without a leader, on a disk that fails. It can meet the note
-- of a file that it has queued already in two ways: it flushes the file before it can list the notes, or it rereads a
-- note after a failed listing. Such a file must not be queued again.
return {
  name = "storage-notes-read-again-and-again",
  about = "Disk errors make a writer read the notes of files that it has already queued. Each file is registered only once.",
  params = { files = 150 },
  cluster = function(p) return { writers = 2, readers = 1, files = { count = p.files, bytes = 100 } } end,
  closing = "short",

  run = function(c)
    local writer, newest, done_counts = c:node("writer-2"), {}, {}
    c.net:isolate(writer)
    for _, file in ipairs(c:manifest()) do
      writer:rewrite(file.path)
      newest[file.path] = writer:sha256(file.path)
    end
    writer:kill{ host = true }
    writer:disk{ list_error = 1 }
    writer:start()
    c:go(function()
      while true do
        local node, path = c:wait_event("registration-done", { node = writer, timeout = "10m" })
        if not node then return end
        done_counts[path] = (done_counts[path] or 0) + 1
      end
    end)

    -- No registration ends while the writer is isolated.
    c:sleep("10s")
    local early = writer:flush{ bytes = 100 }[1]
    c:check(early ~= nil, "a file is refused while the notes are unread")
    newest[early] = writer:sha256(early)
    writer:disk{ stat_error = 0.1, list_error = 0.1 }
    c:sleep("3m")
    writer:disk{}
    c:check(#writer:flush{ bytes = 100 } == 1, "a new file is refused")
    c:check(next(done_counts) == nil, "a file left the queue while the notes were read")

    c.net:heal()
    c:settle("2m")
    for path, sha256 in pairs(newest) do
      c:check(c:node("reader-1"):sha256(path) == sha256, "the newest version of " .. path .. " is lost")
      c:check(done_counts[path] == 1, path .. " is registered " .. (done_counts[path] or 0) .. " times")
    end
  end,
}
