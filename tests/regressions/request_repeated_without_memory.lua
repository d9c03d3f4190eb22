-- As request_repeated_in_the_uncommitted_log, but some allocations of the leader fail when the repetitions arrive.
-- There are enough requests that one failure hits the decoding which decides whether a command waits for the log.
local REQUESTS = 40

---@param id integer
---@return string
local function path_of(id) return ("db/cpu/2026/01/01/00/request-%d.parquet"):format(id) end

return {
  name = "request-repeated-without-memory",
  about = "A signed request takes effect once, even if the leader is short of memory.",
  cluster = { writers = 3, readers = 2, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local leader, first, second = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    for _, node in ipairs{ first, c:node("reader-1"), c:node("reader-2") } do
      node:disk{ slow = "200ms" }
    end
    for id = 1, REQUESTS do
      local request = { path = path_of(id), request_id = id, bytes = 10 }
      first:flush(request)
      c:sleep("10ms")
      c:go(function() leader:propose{ type = "DeleteFile", path = request.path } end)
      c:sleep("10ms")
      leader:memory{ fail = 0.2, for_ = "20ms" }
      second:flush(request)
      c:sleep("1s")
    end
    c:check(#c:manifest() == 0, "a deleted file is registered again")
  end,
}
