-- The leader commits a file and is killed before its follower learns of the commit. That follower is elected much later,
-- with the vote of a node that is further behind, and its first messages name a commit index without the file.
return {
  name = "commit-index-of-a-new-leader",
  about = "A stale node does not become ready at the outdated commit index of a new leader.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", config = { max_staleness = 5 } },
  closing = "short",
  run = function(c)
    local writer, behind = c:node("writer-1"), c:node("reader-2")
    local old = c:flush{ bytes = 100 }[1]
    c:settle()
    c.net:isolate(behind, { for_ = "20s" })
    c:delete(old)
    c:sleep("1s")
    c:go(function() writer:flush{ bytes = 100 } end)
    c:wait_event("file-registered", { node = writer })
    writer:kill()
    c.net:link(behind, c:node("reader-1"), { latency = "300ms" })
    c:wait(function() return not behind:ready() end, "10s", "the node becomes stale")
    c:wait_event("file-deleted", { node = behind })
    local has_entry = false
    c:go(function() has_entry = c:wait_event("file-registered", { node = behind }) ~= nil end)
    c:wait_event("ready", { node = behind })
    c:check(has_entry, "the node is ready without an entry that is 20 s old")
  end,
}
