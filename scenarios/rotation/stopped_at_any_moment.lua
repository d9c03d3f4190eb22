-- A pod is deleted repeatedly, each time a little later after its start: while it joins, waits for its barrier, walks
-- the manifest, pulls, backs off, and keeps deleted files for their grace period. Files are added and deleted
-- meanwhile, and its link is slow, so commits reach it in every step of the stop. Each stop is requested twice. All
-- work in progress must end with the stop, and no new work may begin.
return {
  name = "rotation-stopped-at-any-moment",
  about = "A node gets two stop requests at many points of its startup, under load. It always stops in time "
    .. "and leaves no work running.",
  params = { lives = 16, step = 0.06 },
  cluster = { writers = 2, readers = 1 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    c.net:link(reader, "all", { latency = "20ms" })
    local is_over = false
    c:go(function()
      while not is_over do
        local path = c:flush{ bytes = "1KiB" }[1]
        c:sleep("30ms..90ms")
        c:delete(path)
      end
    end)

    for life = 1, c.params.lives do
      c:go(function() reader:stop{} end)
      c:sleep("0ms..100ms")
      reader:stop{}
      reader:disk{ full = life % 3 == 0 }
      if life % 3 == 0 then c:flush{ bytes = "1KiB" } end -- This file stays, so its pull fails.
      reader:start{}
      c:sleep(life * c.params.step)
    end
    is_over = true
    reader:disk{}
    c:settle("2m")
  end,
}
