-- A reader fetches large files from a writer whose host fails mid-transfer, which closes no connection. Before that
-- attempt times out, the pods of all other readers are replaced and get new addresses. The next attempt must dial the
-- current addresses: each dial to an old one would take ten seconds.
return {
  name = "peers-moved-during-a-pull",
  about = "A reader's peers get new addresses while its pull is stalled. The next attempt uses the new addresses.",
  params = { bytes = "20MiB" },
  cluster = { writers = 1, readers = 4 },

  run = function(c)
    local reader = c:node("reader-1")
    c.net:link("writer-1", reader, { bandwidth = "8Mbit/s" })
    local paths = c:flush{ files = 4, bytes = c.params.bytes }
    c:sleep("5s")
    for _, id in ipairs{ "reader-2", "reader-3", "reader-4" } do
      c:node(id):replace{ identity = "stable", volume = "keep" }
    end
    c:sleep("3s")
    c:node("writer-1"):kill{ host = true }
    c:wait(function() return reader:holds_all() end, "55s", "the reader gets " .. #paths .. " files from the new addresses")
  end,
}
