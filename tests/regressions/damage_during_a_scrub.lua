-- A scrub has read a file when the process is paused. The file is then damaged, and a query reports
-- that before the scrub's result arrives.
return {
  name = "regression-damage-during-a-scrub",
  about = "A report of damage overrides the result of a running scrub.",
  cluster = { writers = 1, readers = 2, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    local path = c:flush{ bytes = 100 }[1]
    c:settle()
    reader:disk{ slow = "100ms" }
    reader:scrub()
    c:sleep("350ms") -- The read is the scrub's fourth disk call.
    c:go(function() reader:pause("2s") end)
    c:sleep("1s")
    assert(reader:corrupt(path))
    reader:query()
    c:sleep("3s")
  end,
}
