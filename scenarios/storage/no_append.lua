-- An `arc` reader uses storage that can write objects but not append to them, as object stores do. A body breaks off.
-- `arc` keeps a partial file and resumes by appending to it, which fails at every attempt, so it gives up although the
-- writer answers. `current` resumes in a file that it still has open, or starts over. After the upgrade the file
-- arrives on the same storage, and so do others that break off.
return {
  name = "storage-no-append",
  about = "On storage without append, `arc` never completes an interrupted transfer. After an upgrade to "
    .. "`current` the reader gets the file.",
  phase = 3,
  params = { bytes = "300KiB" },
  cluster = { writers = 1, readers = 1, releases = { ["reader-1"] = "arc" } },
  expect = { accept = { "arc" } },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local function broken_off()
      local before = reader:stats().body_bytes
      writer:hostile{ kind = "short-body", after_bytes = "100KiB" }
      local path = writer:flush{ files = 1, bytes = c.params.bytes }[1]
      c:wait(function() return reader:stats().body_bytes > before end, "10s", "a transfer has begun")
      c:sleep("50ms")
      writer:hostile(nil)
      c:sleep("30s")
      return path
    end
    c:check(reader:has(broken_off()), "arc's file is missing although its disk can append")
    c:check(reader:stats().resumed == 1, "arc did not resume the transfer, so the run proves nothing")

    reader:disk{ no_append = true }
    local path = broken_off()
    c:check(reader:sha256(path) == nil, "arc has the file: it found another way than appending")
    c:check(reader:stats().bad_offset_backend > 0, "arc does not count that its storage cannot append")

    reader:restart{ release = "current", down = "1s" }
    c:wait(function() return reader:has(path) end, "1m", "the upgraded reader fetches the file that arc gave up on")
    c:check(reader:has(broken_off()), "current needs to append, or gave up")
    c:settle("2m")
  end,
}
