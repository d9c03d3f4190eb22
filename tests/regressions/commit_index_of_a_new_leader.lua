-- The leader commits a file and is killed before its follower learns of the commit. That follower is elected much later,
-- with the vote of a node that is further behind, and its first messages name a commit index without the file.
return {
  name = "commit-index-of-a-new-leader",
  about = "A stale node does not become ready at the outdated commit index of a new leader.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", config = { max_staleness = 5 } },
  closing = "short",
  expect = { at_most = { never_visible = 1 }, may_have_no_effect = { "c:go" } },
  run = function(c)
    local writer, behind = c:node("writer-1"), c:node("reader-2")
    local old = c:flush{ bytes = 100 }[1]
    c:settle()
    c.net:isolate(behind, { for_ = "20s" })
    c:delete(old)
    c:sleep("1s")
    c:go(function() writer:flush{ bytes = 100 } end)
    c:check(c:wait_event("file-registered", { node = writer }), "the leader does not commit the file")
    writer:kill()
    c.net:link(behind, c:node("reader-1"), { latency = "300ms" })
    c:wait(function() return not behind:ready() end, "10s", "the node becomes stale")
    c:check(c:wait_event("file-deleted", { node = behind }), "the node does not learn of the deletion")

    -- The node must stay unready from the deletion, which is at the outdated index, until it has the later entry.
    local deleted_at, became_ready = c:now(), false
    c:go(function() became_ready = c:wait_event("ready", { node = behind }) ~= nil end)
    c:check(c:wait_event("file-registered", { node = behind }), "the node does not learn of the new file")
    c:check(c:now() - deleted_at > 0.5, "the entry arrived before the node could become ready")
    c:check(not became_ready, "the node is ready without an entry that is 20 s old")
  end,
}
