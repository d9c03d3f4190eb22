-- A writer rewrites a file, and its host dies while the registration is in flight. After the restart its manifest still
-- lists the old version, which a peer has, and a pull would overwrite the new one. Then the registration, which needed
-- this very node for a majority, is committed: the manifest would list content that no node has.
return {
  name = "storage-own-newer-version",
  about = "A writer crashes while a rewrite is being registered. After its restart it does not overwrite "
    .. "that file until its manifest is current.",
  params = { distance = "150ms" },
  cluster = { writers = 2, readers = 2, voters = 3 },
  closing = "short",

  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    c:transfer_leader(leader)
    local path = writer:flush{ bytes = "10KiB" }[1]
    c:settle("1m")
    c:snapshot(writer) -- so that it knows its peers right after the restart
    c:node("reader-1"):kill{} -- the third vote
    c.net:link(leader, writer, { latency = c.params.distance })
    c:go(function() writer:rewrite(path, { bytes = "20KiB" }) end)
    c:sleep("200ms")
    writer:kill{ host = true }
    c:sleep("300ms")
    writer:start()
    c:sleep("1m")
  end,
}
