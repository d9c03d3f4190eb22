-- A reader restarts and joins while the leader is still removing it for its leave notice. Arc 27.01 commits the removal
-- first, so the reader stays a member.
return {
  name = "join-during-removal",
  cluster = { writers = 3, readers = 1, release = "arc-27.01" },
  closing = "short",
  expect = { properties = "report" },
  run = function(c)
    local reader = c:node("reader-1")
    c:go(function() reader:restart{ down = "50ms" } end)
    c:check(c:wait_event("stop-begin", { node = reader }), "the reader does not begin to stop")
    -- The removal cannot commit while the other voters are paused.
    c:go(function() c:node("writer-2"):pause("300ms") end)
    c:node("writer-3"):pause("300ms")
    c:sleep("10s")
    local paths = c:flush{}
    c:sleep("10s")
    c:check(reader:has(paths[1]), "the reader receives new files")
  end,
}
