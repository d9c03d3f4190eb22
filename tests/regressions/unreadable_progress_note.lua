-- A process cannot read the note of verified files, finds a listed file damaged, and is killed before it has repaired
-- the file. The next process must not take that file for intact. The disk accepts removals throughout, because a node
-- is not blamed for a note that it cannot remove.
return {
  name = "unreadable-progress-note",
  about = "A node removes a note of verified files that it cannot read.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    local path = c:flush{ bytes = 100 }[1]
    c:settle("1m")
    reader:kill{ host = false }
    c:flush{ bytes = "1MiB" } -- This download keeps the reader unready.
    c.net:link(reader, "all", { bandwidth = "200kbit/s" })
    reader:start()
    c:wait(function() return reader:sha256("progress:start") ~= nil end, "30s", "the reader writes the note")
    reader:kill{ host = false }
    reader:corrupt(path)

    -- A process reads the note at once, and looks at its files only after it has reached the leader.
    reader:disk{ read_error = 1 }
    reader:start()
    c:check(c:wait_event("pull-begin", { node = reader }), "the reader does not look at its files")
    reader:disk{}
    local node, fetched
    repeat
      node, fetched = c:wait_event("download-begin", { node = reader, timeout = "5s" })
    until not node or fetched == path
    c:check(node, "the reader has not found the damage")
    reader:kill{ host = false }
    c:check(not reader:has(path), "the file was repaired before the kill")

    c.net:heal()
    reader:start()
    c:check(c:wait_event("ready", { node = reader }), "the reader does not become ready")
    c:check(reader:has(path), "the reader is ready with the damaged file")
    c:settle("2m")
  end,
}
