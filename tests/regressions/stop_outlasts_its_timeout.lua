-- A stop that has used up shutdown_timeout skips its remaining steps, so the process exits with consensus still open.
return {
  name = "stop-outlasts-its-timeout",
  about = "A process of Arc that exits without closing consensus can start again.",
  cluster = { writers = 1, readers = 1, release = "arc-26.09" },
  closing = "short",
  expect = { accept = { "arc-26.09" } },
  run = function(c)
    local reader = c:node("reader-1")
    c:at(1, function() reader:pause("40s") end)
    reader:stop{ grace = "2m" }
    reader:start{}
    c:wait(function() return reader:ready() end, "1m", "the reader is ready again")
  end,
}
