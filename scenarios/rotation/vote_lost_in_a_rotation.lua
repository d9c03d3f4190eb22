-- One reader is being rescheduled when another loses its disk, and with it its vote. The first returns at once,
-- the second as a new member; with the writer they are a majority except for half a second. If the leader relied
-- on the lost vote because that node answered a moment ago, it would remove the reader that came back, and no
-- leader could ever be elected again.
return {
  name = "vote-lost-in-a-rotation",
  about = "One reader loses its disk, and with it its vote, while another restarts. The remaining voters "
    .. "keep their majority.",
  phase = 3,
  params = { files = 5, gap = "180ms" },
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    c:node("writer-1"):flush{ files = c.params.files, bytes = "64KiB" }
    c:settle("5m")
    c:node("reader-2"):replace{ identity = "stable", volume = "keep", grace = "12s",
                                address = "keep", start_delay = "500ms" }
    c:sleep(c.params.gap)
    c:node("reader-1"):replace{ identity = "stable", volume = "lost", grace = "0s",
                                start_delay = "50ms" }
    c:sleep("200ms") -- the new reader has asked to join
    c.net:refuse("writer-1") -- reader-2 answers consensus messages before its own join gets through
    c:sleep("1500ms")
    c.net:refuse("writer-1", false)
    c:sleep("10s")
    c:node("writer-1"):flush{ files = c.params.files, bytes = "64KiB" }
    c:settle("5m")
    c:check(c:node("reader-1"):holds_all(), "the reader that lost its disk lacks a file")
  end,
}
