-- A writer's registration is committed but the answer is lost, and the file is deleted. Then the writer gets a snapshot
-- from an `arc` leader, which records neither, while the next leader remembers both. That leader answers "already
-- done", the writer's manifest never shows it, and without a way out the writer would retry forever.
return {
  name = "mixed-writer-without-memory",
  about = "A `current` writer gets a snapshot from an `arc` leader, which has no record of its registration. "
    .. "The writer does not retry forever.",
  cluster = { writers = 2, readers = 3, voters = 5, releases = { ["writer-1"] = "arc" } },
  closing = "short",
  expect = { accept = { "arc" }, lost = 1 }, -- The deleted file can come back.

  run = function(c)
    local old, writer, leader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    local others = { "reader-1", "reader-2", "reader-3", "writer-1" }
    old:flush{ bytes = "1KiB" }
    writer:flush{ bytes = "1KiB" }
    c:settle("1m")
    writer:flush{ bytes = "1KiB" } -- opens the connection
    c:sleep("2s")
    c.net:partition(others, writer, { oneway = true })
    local path = writer:flush{ bytes = "10KiB" }[1]
    c:delete(path)
    c:sleep("1s")
    c:truncate_log()
    c:sleep("8s")
    c.net:heal()
    c.net:refuse(old) -- its snapshot arrives, and it is not asked to register the file again
    c:sleep("3s")
    c:transfer_leader(leader)
    c.net:refuse(old, false)
    c:sleep("2m")
    c:settle("5m")
  end,
}
