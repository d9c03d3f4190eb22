-- The original exits when it learns that the copy has replaced it. Its unregistered flush stays on its volume.
return {
  name = "limit-copied-volume",
  about = "A copy of a volume displaces its unreachable original, which has acknowledged a flush.",
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  run = function(c)
    local original, copy = c:node("writer-2"), c:node("reader-1")
    copy:stop()
    assert(copy:restore_volume(original:snapshot_volume(), { from = original }))
    c.net:isolate(original, { for_ = "20s" })
    assert(#original:flush{ bytes = 100 } == 1)
    copy:start()
    c:wait(function() return not original:up() end, "2m", "the original exits")
  end,
}
