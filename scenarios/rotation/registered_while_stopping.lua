-- A writer without a vote flushes a file while the leader is cut off from the voters, and is stopped right after. The
-- registration is in the leader's log and is committed seconds later. The disk is lost with the pod, so the stop has to
-- wait for the registration, and then for a peer to fetch the file.
return {
  name = "rotation-registered-while-stopping",
  about = "A writer is stopped while the leader cannot commit. It waits until its last file is registered, and hands it over.",
  cluster = { writers = 4, readers = 1, voters = 3, config = { raft_election_timeout = 4000 } },

  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-4")
    c:settle("1m")
    c:transfer_leader(leader)
    writer:flush{ bytes = "1KiB" }
    c:settle("1m")
    c.net:partition({ "writer-2", "writer-3" }, leader, { oneway = true, for_ = "3500ms" })
    c:sleep("10ms")
    local last = writer:flush{ bytes = "100KiB" }[1]
    writer:replace{ identity = "stable", volume = "lost", grace = "30s" }
    c:settle("2m")
    c:check(c:node("reader-1"):has(last), "the last file of the pod is lost")
  end,
}
