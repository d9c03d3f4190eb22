-- Files that are registered during a catch-up queue behind the older ones. The reader's link carries 1 MiB/s, so the
-- largest size takes 12 s for each file.
return {
  name = "ready-under-ingest",
  about = "At 90 % load, a new reader becomes ready, and then has every file that is over ten seconds old.",
  params = { load = 0.9, kib = 0, arrivals = "even" },
  cluster = { writers = 1, readers = 0, files = { count = 16, bytes = "2MiB" } },
  limit = "3h", closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local kib = c.params.kib > 0 and c.params.kib or c.rng:pick{ 512, 2048, 12288 }
    local writer, flushes, is_ready = c:node("writer-1"), {}, false
    local lost = c.rng:chance(0.5) and c:manifest()[1].path
    if lost then writer:remove(lost) end
    local reader = c:add{ role = "reader" }
    c.net:link(reader, writer, { bandwidth = "1MiB/s" })
    c:go(function()
      local due = c:now()
      while not is_ready do
        flushes[#flushes + 1] = { path = writer:flush{ bytes = kib * 1024 }[1], at = c:now() }
        due = due + kib / 1024 / c.params.load * (c.params.arrivals == "even" and 1 or c.rng:int(0, 200) / 100)
        c:sleep(math.max(due - c:now(), 0.001))
      end
    end)
    is_ready = c:wait_event("ready", { node = reader, timeout = "1h" }) ~= nil
    c:check(is_ready, "the reader does not become ready")
    for _, flush in ipairs(flushes) do
      local age = c:now() - flush.at
      c:check(age <= 10 or reader:has(flush.path), ("the ready reader lacks a file that is %.0f s old"):format(age))
    end
    c:sleep("30s") -- The ingest ends.
  end,
}
