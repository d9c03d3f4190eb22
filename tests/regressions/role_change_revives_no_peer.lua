-- The only running writer is unready because a file is lost, so the primary role moves between it and the dead writer.
-- If each move made the dead one healthy again, the other would wait for its answer for ever.
return {
  name = "role-change-revives-no-peer",
  about = "A change of its role does not make a failed peer healthy.",
  cluster = { writers = 1, readers = 2, compactors = 2, config = { health_check_interval = 10 } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{}[1]
    c:settle()
    for _, node in ipairs(c:nodes()) do node:remove(path) end
    local fresh = c:add{ role = "writer" }
    c:sleep("1s")
    writer:kill()
    c:wait(function() return fresh:ready() end, "7m", "the new writer gives up on the file")
  end,
}
