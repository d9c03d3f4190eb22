-- The disk under a log hangs, or refuses to sync or write (etcd issue 15247, Typesense issue 904). Only one node votes
-- here, so each commit waits for its disk: anything committed during the fault would never have been written. `fault`
-- can also be `write_error` or `sync_error`.
return {
  name = "storage-log-on-a-stuck-disk",
  about = "Nothing is committed while the only voter's disk is stuck. All pending files are registered when it recovers.",
  phase = 3,
  params = { fault = "stuck" },
  cluster = { writers = 2, readers = 1, voters = 1 },
  closing = "short",

  run = function(c)
    c:flush{ files = 2 }
    c:settle("1m")
    local voter = c:leader()
    local other = c:node(voter.id == "writer-1" and "writer-2" or "writer-1")
    voter:disk{ [c.params.fault] = c.params.fault == "stuck" and "1h" or 1 }
    other:flush{ files = 5 }
    c:sleep("1m")
    c:check(#c:manifest() == 2, #c:manifest() - 2 .. " files were committed although the voter cannot write")
    voter:kill{ host = false }
    voter:start()
    c:sleep("1m")
    c:check(#c:manifest() == 2, #c:manifest() - 2 .. " files were committed by a restart")
    voter:disk{}
    c:settle("5m")
    c:check(#c:manifest() == 7, "only " .. #c:manifest() .. " of 7 files were committed in the end")
  end,
}
