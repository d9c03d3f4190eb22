-- TestPhase3CatchUpHappyPath, from Arc's pull request 388.
return {
  name = "origin-catch-up-happy-path",
  about = "A reader joins after ten files were registered. It walks the manifest, and fetches each from the writer.",
  phase = 3,
  cluster = { writers = 1, readers = 0, config = { raft_trailing_logs = 1 } },
  closing = "short",
  expect = { properties = "report" }, -- only the checks of Arc's test decide
  breaks = { phase2 = "liveness" },

  run = function(c)
    c:flush{ files = 10, bytes = 64 }
    c:settle("1m")
    c:truncate_log() -- otherwise the log announces the files, and no catch-up is needed

    local reader = c:add{ role = "reader" }
    c:wait(function() return reader:holds_all() end, "1m", "the reader has every file")
    c:sleep("5s")
    local stats = reader:stats()
    c:check(stats.pulled == 10, "the reader counts " .. stats.pulled .. " pulls")
    c:check(stats.failed == 0, "the reader counts " .. stats.failed .. " failed pulls")
    c:check(stats.catchup_entries_walked == 10, "the walk saw " .. stats.catchup_entries_walked .. " entries")
    c:check(stats.catchup_completed_at ~= 0, "the walk has not ended")
    -- `current` queues the files when it installs the snapshot, before its walk does.
    if reader.release ~= "current" then
      c:check(stats.catchup_enqueued == 10, "the walk queued " .. stats.catchup_enqueued .. " files")
    end
  end,
}
