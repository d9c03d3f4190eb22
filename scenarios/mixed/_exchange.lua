-- Shared scenario body for a writer of one release and readers of two: files reach every node, and a reader that also
-- asks other peers finds a file that the origin has lost.
local within = require("_within")

return function(writer_release, seeker)
  return function(c)
    local writer = c:node("writer-1")
    c:check(writer.release == writer_release, "the writer runs as " .. writer.release)
    local paths = c:flush{ files = c.params.files }
    c:settle("1m")
    for _, node in ipairs(c:readers()) do
      c:check(node:holds_all(), node.id .. " (" .. node.release .. ") lacks files of a " .. writer_release)
    end

    -- The reader loses its volume and the origin loses one file. The reader fetches the files again when it starts,
    -- because the leader resends the log entries.
    local reader = c:node(seeker)
    reader:stop{ volume = "lost" }
    writer:remove(paths[2])
    c:check(#reader:files() == 0, "the reader has kept its files, so the run proves nothing")
    reader:start()
    within(c, 60, "the reader gets files from a " .. writer_release, function() return reader:has(paths[1]) end)
    within(c, 60, "the file that the origin lost is fetched from another peer", function() return reader:has(paths[2]) end)
  end
end
