-- c:settle must get damaged files repaired, without a restart and without waiting a day for the scrub.
return {
  name = "damage-settled",
  about = "c:settle holds after damage at rest, since it has the node look through its files.",
  cluster = { writers = 1, readers = 2 },
  run = function(c)
    local paths = c:flush{ files = 5, bytes = "64KiB" }
    c:settle("1m")
    c:node("reader-1"):corrupt(paths[1], { kind = "flip" })
    c:node("reader-2"):remove(paths[2])
    c:node("writer-1"):corrupt(paths[3], { kind = "truncate" })
    c:settle("1m")
    for _, node in ipairs(c:nodes{}) do c:check(node:holds_all(), node.id .. " lacks a file") end
  end,
}
