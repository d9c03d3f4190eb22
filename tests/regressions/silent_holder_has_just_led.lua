-- No heartbeat of the leader reaches a starting reader, and the leader has the only copy of a file. It crashes after
-- six minutes, and another node takes over. The wait for the holder begins with its last Raft message.
return {
  name = "silent-holder-has-just-led",
  about = "The wait for an absent peer counts from its last Raft message.",
  cluster = { writers = 3, readers = 1, voters = 3 },
  closing = "short",
  run = function(c)
    local holder, reader = c:node("writer-1"), c:node("reader-1")
    reader:stop()
    c:attacker{ on_path = { holder, "all" } }:drop{ type = "FetchFile" }
    local path = holder:flush{ bytes = 100 }[1]
    c:attacker{ on_path = { holder, reader } }:drop{ type = "Heartbeat" }
    reader:start()
    c:sleep("6m")
    c:check(c:leader() == holder, "the holder does not lead")
    holder:kill()
    c:sleep("4m")
    c:check(not reader:ready(), "the reader has not waited for the holder")
    c:wait(function() return reader:ready() end, "2m", "the reader gives the file up")
    c:check(not reader:has(path), "the file had another copy")
    holder:start()
  end,
}
