-- Two pods on scratch volumes stop in the same moment, and only they have the latest file. Neither may count on the copy
-- of the other: both wait until a node that stays has room for it. Later the two remaining holders stop as well, and the
-- only other peer does not replicate. They serve their files until a new pod has joined and fetched them.
local function stop_together(c, nodes, volume)
  local running = #nodes
  for _, node in ipairs(nodes) do
    c:go(function()
      node:stop{ grace = "30s", volume = volume }
      running = running - 1
    end)
  end
  local began = c:now()
  c:wait(function() return running == 0 end, "1m", "the nodes have stopped")
  return c:now() - began
end

return {
  name = "rotation-last-holders-stop-together",
  about = "The only two holders of a file stop at once. Neither relies on the other's copy; both wait until "
    .. "a remaining node has it.",
  cluster = { writers = 2, readers = 3, configs = { ["reader-3"] = { replication_enabled = false } } },
  closing = "short",
  -- reader-3 answers queries, but does not replicate.
  expect = { lost = 0, at_most = { never_visible = 1 } },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local holders = { c:node("writer-2"), c:node("reader-2") }
    for _, node in ipairs{ writer, reader } do node:disk{ full = true } end
    local path = holders[1]:flush{ bytes = "4KiB" }[1]
    c:wait(function() return holders[2]:has(path) end, "10s", "there is a second copy")
    c:at(c:now() + 2, function() writer:disk{} end)
    stop_together(c, holders, "lost")
    c:check(writer:has(path), "the file was lost with the two volumes")

    local successor
    c:at(c:now() + 12, function() successor = c:add{ role = "writer" } end)
    local took = stop_together(c, { writer, reader }, "lost")
    c:check(successor and successor:has(path), "the last holders left before the new pod had the file")
    c:check(took < 20, "the shutdown continued after the files were handed over")
  end,
}
