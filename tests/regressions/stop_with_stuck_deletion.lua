-- A reader stops while its disk hangs in a deletion. Arc 27.01 pauses for 6 s, and then waits for deletions for 10 s.
return {
  name = "stop-with-stuck-deletion",
  cluster = { writers = 1, readers = 1, release = "arc-27.01" },
  closing = "short",
  expect = { properties = "report" },
  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{}
    c:settle()
    reader:disk{ stuck = "1m" }
    c:delete(paths[1])
    local began = c:now()
    reader:stop()
    local took_s = c:now() - began
    c:check(took_s >= 16 and took_s < 17, ("the stop took %.1f s"):format(took_s))
  end,
}
