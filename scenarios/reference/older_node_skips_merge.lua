-- A reader crashes and returns with Arc 26.09. Arc 27.01 refuses its join, but does not remove it from consensus. So the
-- reader follows the log without the commands that it does not know, and never learns of a staged merge. Its queries
-- return the merged rows even after they are deleted.
return {
  name = "reference-older-node-skips-merge",
  about = "A reader that is rolled back from Arc 27.01 after a crash skips merges, and keeps their deleted rows.",
  params = { release = "current" },
  cluster = function(params) return { writers = 1, readers = 2, release = params.release } end,
  closing = "short",
  expect = { accept = { "arc" } },
  breaks = { ["arc-27.01.."] = "manifest-agreement" },
  source = "New in 27.01: stream_claims.go, streamClaimsJoinGate, removes no member; raft/fsm.go, Apply, skips "
    .. "unknown commands.",

  run = function(c)
    local reader = c:node("reader-2")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    reader:kill{ host = false }
    reader:start{ release = c.params.release == "current" and "arc" or "arc-26.09" }
    c:sleep("30s")
    local output = c:compact{ inputs = 3 }
    c:sleep("10s")
    c:delete(output)
    c:sleep("1m")
    c:check(not reader:has(paths[1]), "the reader still has the deleted rows")
  end,
}
