-- A merged file is empty. A rewrite gives it rows, and a second rewrite empties it again. Then two
-- flushes do the same. Each time, the bytes of the merge return because a client has asked for them.
return {
  name = "regression-emptied-merge",
  about = "Rows are not lost if a client replaces them with the bytes of an earlier merge.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ bytes = 0 }
    c:settle()
    local merged = assert(c:compact{ inputs = 1 })
    local merged_sha256 = writer:sha256(merged)
    for _, bytes in ipairs{ 100, 0 } do
      assert(writer:rewrite(merged, { bytes = bytes }))
      c:settle()
    end
    for _, bytes in ipairs{ 100, 0 } do
      writer:flush{ path = merged, bytes = bytes }
      c:settle()
    end
    c:check(c:manifest()[1].sha256 == merged_sha256, "the path has the bytes of the merge again")
  end,
}
