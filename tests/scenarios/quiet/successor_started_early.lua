-- n:start on a successor whose predecessor is still stopping. If the successor booted at once, its volume would be
-- exchanged under the running process.
return {
  name = "quiet-successor-started-early",
  about = "A successor does not start before its predecessor has released the volume.",
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    c:flush()
    c:settle("1m")
    local old = c:node("reader-1")
    local successor = old:replace{ volume = "keep" }
    successor:start()
    c:always("one process has the volume", function() return not (old:up() and successor:up()) end)
    c:wait(function() return successor:ready() end, "1m", "the successor is ready")
  end,
}
