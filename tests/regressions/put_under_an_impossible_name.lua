-- The workload of everything.lua recognizes this refusal, and continues.
return {
  name = "put-under-an-impossible-name",
  about = "n:put says that the disk cannot store a file of the given name.",
  cluster = { writers = 1, readers = 0, release = "arc-27.01" },
  closing = "short",
  run = function(c)
    local node = c:node("writer-1")
    local _, message = pcall(node.put, node, "./db/none", 100)
    c:check(tostring(message):find("cannot store a file of this name", 1, true) ~= nil, "the cause is not named")
  end,
}
