-- Empty files have equal bytes. The checkers must not take a new empty file for an earlier one of its path, which was
-- a rewrite or has been merged.
return {
  name = "empty-versions-of-one-path",
  about = "A path may hold an empty file more than once.",
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ files = 2, bytes = 100 }[1]
    c:settle()
    writer:rewrite(path, { bytes = 0 })
    for _, bytes in ipairs{ 100, 0 } do
      c:settle()
      writer:flush{ path = path, bytes = bytes }
    end
    c:settle()
    c:compact{ inputs = 2 }
    c:settle()
    writer:flush{ path = path, bytes = 0 }
    c:settle()
    c:check(#c:manifest() == 2, "the last flush is not registered beside the merged file")
  end,
}
