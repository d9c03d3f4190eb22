-- The volumes of the leading writer and of the active compactor refuse all writes, one after the other. Leadership
-- and both roles must move to nodes that can write. When no writer can write, nothing moves until one has recovered.
-- `fault` can also be `sync_error` or `full`.
return {
  name = "storage-duties-leave-a-bad-disk",
  about = "A node that cannot write to its disk gives up leadership and its role, unless no other node can write either.",
  params = { fault = "write_error" },
  cluster = { writers = 2, compactors = 2, readers = 1 },
  closing = "short",

  run = function(c)
    local fault = { [c.params.fault] = c.params.fault == "full" or 1 }
    local first, second = c:node("writer-1"), c:node("writer-2")
    local function flush_for(seconds)
      local stored = 0
      for _ = 1, seconds // 10 do
        stored = stored + #c:flush{ bytes = "1KiB" }
        c:sleep("10s")
      end
      return stored
    end
    flush_for(20)
    first:disk(fault)
    flush_for(150)
    c:check(c:leader() ~= first and flush_for(10) == 1, "the writer that cannot write is still the leader or primary")

    second:disk(fault)
    flush_for(40)
    local leader = c:leader()
    for _ = 1, 10 do
      flush_for(10)
      c:check(c:leader() == leader, "leadership moves between nodes that cannot write")
    end

    first:disk{}
    flush_for(40)
    c:check(flush_for(10) == 1, "the writer that has recovered is not the primary")
    second:disk{}

    c:node("compactor-1"):disk(fault)
    flush_for(150)
  end,
}
