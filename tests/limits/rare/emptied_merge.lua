-- A merged file is empty. One rewrite gives it rows, and a second empties it again. The checker takes
-- that for the return of the merged file, and not for a change that a client asked for.
return {
  name = "limit-emptied-merge",
  about = "The checker reports rows as lost although a client's rewrite has removed them.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ bytes = 0 }
    c:settle()
    local merged = assert(c:compact{ inputs = 1 })
    for _, bytes in ipairs{ 100, 0 } do
      assert(writer:rewrite(merged, { bytes = bytes }))
      c:settle()
    end
  end,
}
