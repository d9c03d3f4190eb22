-- A file on a reader's disk loses its second half while the node is down, and after the start no peer answers for a few
-- seconds. Arc's second attempt finds the short file under the final name, hashes it, requests the rest, and appends
-- that to a partial file that the first attempt left empty. It publishes only the tail, over the half that was there,
-- and counts the file as pulled.
return {
  name = "storage-tail-published-alone",
  about = "`arc` resumes a download over a truncated file and publishes only its end; `current` fetches the "
    .. "whole file.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "intact-bytes" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = c:flush{ files = 1 }[1]
    c:settle("1m")
    c.net:refuse(writer) -- it misses the leave notice too, so the reader stays a member
    reader:stop{}
    reader:corrupt(path, { kind = "truncate" })
    reader:start{}
    c:wait(function() return reader:up() end, "1m", "the reader is running")
    c:sleep("1s")
    c.net:heal()
    c:sleep("5m")
    c:check(reader:sha256(path) == writer:sha256(path), "the file differs from the origin's copy")
  end,
}
