-- The clock of one reader is six minutes off, ahead or behind. Nodes accept requests that are up to five minutes
-- off, so all others refuse what it asks, and it refuses them. The result names its clock under `cut_off`. Once
-- the clock is right it fetches what it missed, without a restart.
return {
  name = "clock-minutes-off",
  about = "A reader whose clock is six minutes off gets no files. It catches up once the clock is corrected.",
  params = { skew = "-6m", files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-2")
    reader:clock{ skew = c.params.skew }
    local paths = c:flush{ files = c.params.files }
    c:sleep("1m")
    for _, path in ipairs(paths) do
      c:check(c:node("reader-1"):has(path), "reader-1 lacks " .. path)
      c:check(not reader:has(path), "a reader whose clock is off was sent " .. path)
    end
    reader:clock{}
    c:settle("5m")
  end,
}
