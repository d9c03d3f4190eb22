-- A node restarts with its clock behind the time of its previous start. Its peers must still accept it as the newer
-- process. A real node derives its session number from the clock, so this matters in a live run.
return {
  name = "ports-clock-behind-at-restart",
  about = "A node that restarts with its clock set back rejoins and gets new files.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    reader:stop()
    reader:clock{ skew = "-2m" }
    reader:start()
    local path = c:flush{}[1]
    c:wait(function() return reader:ready() and reader:has(path) end, "30s", "the reader rejoins")
  end,
}
