-- A starting writer overwrites files that it has verified, while it still verifies others. Short pauses hold back the
-- disk's answers, so it becomes ready after a rename that the disk has not reported yet.
return {
  name = "ready-during-a-rename",
  about = "A file that the node's own flush has just replaced does not count as missing.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local paths = c:flush{ files = 40, bytes = 100 }
    c:settle()
    writer:kill()
    writer:start()
    c:check(c:wait_event("walk-end", { node = writer }), "the writer does not finish its walk")
    for _, path in ipairs(paths) do
      if writer:ready() then break end
      c:go(function() writer:flush{ path = path, bytes = 200 } end)
      c:sleep("1us")
      writer:pause("5ms")
      c:sleep("5ms")
    end
    c:settle()
  end,
}
