-- This is the worst that a member can do: its ack carries the hash of the forged body, so the answer is consistent in
-- itself, and only the manifest exposes it. A node that checked the bytes against the ack instead of the manifest would
-- publish the forgery, which would then spread from reader to reader.
return {
  name = "security-hostile-forgery",
  about = "A hostile member sends a forged body with a matching hash in its ack. It is not published, "
    .. "because the reader verifies it against the manifest.",
  phase = 3,
  params = { files = 20 },
  cluster = { writers = 1, readers = 3 },
  closing = "short",

  run = function(c)
    local writer, liar = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = c.params.files }
    c:settle("2m")
    liar:hostile{ kind = "self-consistent-forgery" }
    -- The origin is gone: the liar is one of three who have the files.
    writer:stop{}
    local fresh = c:add{ role = "reader" }
    c:sleep("3m")
    for _, path in ipairs(fresh:files()) do
      c:check(fresh:has(path), "a forged " .. path .. " is visible")
    end
    c:check(fresh:stats().checksum_mismatch > 0, "the hostile peer was never asked")
    writer:start()
    c:settle("10m")
  end,
}
