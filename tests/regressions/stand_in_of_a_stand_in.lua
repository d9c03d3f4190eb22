-- A node starts with a file and the merge that contains it. That merge was merged again into a file that is lost. The
-- first file must go once the node has verified the second.
return {
  name = "stand-in-of-a-stand-in",
  about = "A stand-in that is found on the disk releases its own sources.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local reader = c:node("reader-1")
    local source = c:flush{ files = 2, bytes = 100 }[1]
    c:settle()
    local first = c:compact{ inputs = 2 }
    c:wait(function() return reader:has(first) end)
    reader:kill()
    c:flush{ bytes = 100 }
    local second = c:compact{ inputs = 2 }
    c:settle()
    for _, node in ipairs(c:nodes()) do
      if node:has(second) then node:remove(second) end
    end
    reader:start()
    c:sleep("8s")
    c:check(reader:has(first) and not reader:has(source), "the reader keeps the rows twice")
  end,
}
