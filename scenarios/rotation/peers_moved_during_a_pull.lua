-- A reader downloads a file from a writer that sends a few bytes per second. The reader does not give up early: too few
-- bytes arrive to compare the writer with other peers, and the connection is never silent. Before the download times
-- out, the pods of all other readers are replaced and get new addresses. The attempt listed its peers when it began, but
-- must dial their current addresses. A pull has only one attempt here, so no later one can help.
return {
  name = "peers-moved-during-a-pull",
  about = "A reader's peers get new addresses during a slow download. The same attempt goes on at the new addresses.",
  params = { bytes = "1MiB" },
  cluster = { writers = 1, readers = 4, config = { replication_retry_max_attempts = 1 } },

  run = function(c)
    local writer, reader, others = c:node("writer-1"), c:node("reader-1"), { "reader-2", "reader-3", "reader-4" }
    c.net:isolate(reader)
    local path = c:flush{ bytes = c.params.bytes }[1]
    for _, id in ipairs(others) do
      c:wait(function() return c:node(id):has(path) end, "1m", id .. " gets the file")
    end
    writer:hostile{ kind = "slow-drip" }
    c.net:heal()
    c:check(c:wait_event("download-acked", { node = reader, timeout = "1m" }), "the download does not begin")

    local has_dialed_again = false
    c:go(function() has_dialed_again = c:wait_event("download-begin", { node = reader }) ~= nil end)
    for _, id in ipairs(others) do
      local successor = c:node(id):replace{ identity = "stable", volume = "keep", address = "new" }
      c:wait(function() return successor:ready() end, "1m", "the new pod of " .. id .. " becomes ready")
    end
    c:check(not reader:has(path) and not has_dialed_again, "the download ended before all peers had moved")

    c:wait(function() return has_dialed_again end, "2m", "the download times out")
    local stats = reader:stats()
    c:check(stats.enqueued == 1 and stats.failed == 0, "the next peer is not dialed by the same attempt")
    c:wait(function() return reader:has(path) end, "5s", "the reader gets the file from a new address")
    writer:hostile(nil)
  end,
}
