-- A follower gets no answer to its registration for five seconds and sends it again. Both copies arrive, over a link
-- with a delay of seven seconds. Between the two, the file is rewritten by another writer or deleted. The second copy
-- is its sender's latest message, but accepting it would register content that no node has any more.
return {
  name = "consensus-late-twin",
  about = "A forwarded registration arrives twice, and the file is rewritten or deleted in between. The "
    .. "duplicate does not undo that change.",
  cluster = { writers = 2, readers = 3, voters = 5 },
  closing = "short",

  run = function(c)
    local leader, writer, other = c:nodes{ votes = true }[1], c:node("writer-2"), c:node("writer-1")
    c:transfer_leader(leader)
    local function twice(change)
      c.net:late(leader, writer, "7s")
      local path = writer:flush{ bytes = "10KiB" }[1]
      c:wait(function() return other:sha256(path) ~= nil end, "1m", "the other writer has the file")
      c:sleep("2s")
      change(path)
      c:sleep("30s")
      c.net:late(leader, writer, 0)
      c:settle("2m")
      return path
    end

    local new
    local rewritten = twice(function(path)
      other:rewrite(path, { bytes = "20KiB" })
      new = other:sha256(path)
    end)
    local deleted = twice(function(path) c:delete(path) end)
    local registered = {}
    for _, file in ipairs(c:manifest()) do registered[file.path] = file.sha256 end
    c:check(registered[rewritten] == new, "the newer version is lost")
    c:check(registered[deleted] == nil, "the deleted file is back")
  end,
}
