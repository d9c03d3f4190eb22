-- A reader starts while it can reach no peer. Arc waits half a minute for a leader, gives up, walks a
-- manifest that is still empty because it has no log yet, and reports ready: it answers queries as if
-- nothing had ever been written.
return {
  name = "reference-ready-without-leader",
  about = "In Arc, a reader that finds no leader for half a minute reports ready with an "
    .. "empty manifest.",
  params = { files = 5 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { ["phase3.."] = "query-complete" },
  source = "Stays in 27.01: coordinator.go, runCatchUpOnce.",

  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = c.params.files }
    c:settle("1m")
    reader:stop{}
    c.net:isolate(reader)
    reader:start{}
    c:sleep("1m")
    c.net:heal()
    c:sleep("30s")
  end,
}
