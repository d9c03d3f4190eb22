-- A reader is rolled back to Arc 26.09. Once Arc 27.01 has enabled staged compaction, it refuses the joins of older nodes.
-- The reader runs all the same, becomes ready when its barrier times out, and answers queries without any new file.
return {
  name = "reference-older-node-refused",
  about = "Arc 27.01 refuses a reader that is rolled back, which then answers queries from stale files. `current` admits it.",
  params = { release = "current" },
  cluster = function(params) return { writers = 1, readers = 2, release = params.release } end,
  closing = "short",
  expect = { accept = { "arc" } },
  breaks = { ["arc-27.01.."] = "scenario-check" },
  source = "New in 27.01: compaction_commit.go, compactionCommitJoinGate.",

  run = function(c)
    local reader = c:node("reader-2")
    reader:restart{ release = c.params.release == "current" and "arc" or "arc-26.09" }
    c:flush{ files = 2 }
    c:sleep("2m")
    local answer = reader:query{}
    c:check(answer.gated or answer.complete, "the reader answers without " .. answer.missing .. " files")
  end,
}
