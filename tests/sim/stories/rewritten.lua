-- A second writer rewrites a file. Arc's releases keep naming the first writer as the file's origin.
return {
  name = "rewritten",
  about = "The node that rewrites a file becomes its origin.",
  cluster = { writers = 2, readers = 1, leader = "writer-2" },
  closing = "short",
  run = function(c)
    local path = c:node("writer-1"):flush{ files = 1 }[1]
    c:settle("1m")
    c:node("writer-2"):rewrite(path, { bytes = "1KiB" })
    c:sleep("10s")
    local origin = c:manifest()[1].origin_node_id
    c:check(origin == "writer-2", "the origin is " .. tostring(origin))
  end,
}
