-- All pods are replaced while a writer ingests a file per second. In older releases some files stay on the writer that
-- stored them, because their only registration attempt came while there was no leader. No other node gets them, and
-- without a persistent volume they are lost with the pod. Pausing writes ten seconds before avoids the loss.
return {
  name = "rotation-written-during-a-rotation",
  about = "Files that are written during a rotation reach all nodes. In Arc some are never registered, and "
    .. "are lost if the volume is.",
  params = { writers = 3, readers = 2, volume = "keep", writing = true },
  cluster = function(p) return { writers = p.writers, readers = p.readers, voters = p.writers } end,
  network = { bandwidth = "200Mbit/s" },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "registers-all" },
  source = "Fixed in 27.01 if the volume is kept: a journal retries the registration "
    .. "(registration_outbox.go, run).",

  run = function(c)
    local is_writing, is_over = true, false
    c:go(function()
      while not is_over do
        if is_writing then c:flush{ files = 1 } end
        c:sleep("1s")
      end
    end)
    c:sleep("20s")
    is_writing = c.params.writing
    c:sleep("10s")
    c:rotate{ volume = c.params.volume }
    is_writing = true
    c:sleep("20s")
    is_over = true
    c:sleep("6m")
  end,
}
