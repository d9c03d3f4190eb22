-- The survivor's log lacks the second version of a file, so the other nodes replace their copies with the first.
return {
  name = "limit-forced-cluster",
  about = "A forced cluster reverts a file to the version that the survivor knows.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, survivor = c:node("writer-1"), c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    survivor:kill()
    writer:flush{ path = path, bytes = 200 }
    c:settle()
    local others = c:nodes{ up = true }
    for _, node in ipairs(others) do node:kill() end
    survivor:start{ force_new_cluster = true }
    for _, node in ipairs(others) do
      c:sleep("10s")
      node:start()
    end
  end,
}
