-- A download needs several tries, and its only source refuses a request after each of them, since its clock is wrong
-- for a moment. The refusal says nothing about the file, so the download must continue where it ended.
return {
  name = "resume-after-refusal",
  about = "A partial download survives a refused request.",
  cluster = { writers = 1, readers = 1, config = { replication_fetch_timeout_ms = 2000 } },
  network = { bandwidth = "1MiB/s" },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ bytes = "4500KiB" }[1]
    c:sleep("500ms")
    for _ = 1, 3 do
      writer:clock{ skew = "-10m" }
      c:sleep("2500ms")
      writer:clock{}
      c:sleep("1s")
    end
    c:check(reader:has(path), "the download began anew after a refusal")
  end,
}
