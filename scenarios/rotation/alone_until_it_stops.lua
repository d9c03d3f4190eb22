-- The only node is briefly back after a crash. A second pod was started meanwhile, and has not yet retried its join.
-- The first node cannot know about it, and is stopped while it has the only copy of a file.
return {
  name = "rotation-alone-until-it-stops",
  about = "The only node is stopped before a second one has joined. It waits for that node and hands over its files.",
  cluster = { writers = 1, readers = 0 },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local first = c:node("writer-1")
    local path = c:flush{}[1]
    c:settle("1m")
    first:kill()
    local second = c:add{}
    c:sleep("100ms")
    first:start()
    c:sleep("100ms")
    c:check(second:up() and first:members()[second.id] == nil, "the second node has joined already")
    first:stop()
    c:check(second:has(path), "the second node lacks the file")
    first:start()
    c:settle("1m")
  end,
}
