-- Two readers are in another zone than the writer, behind a slow link with high latency. One of them loses its disk.
-- Its neighbour has every file, so the refill need not cross that link. New files do cross it, because only their
-- origin has them. `--set zones=false` shows the same cluster without zone awareness.
return {
  name = "catchup-neighbour-in-own-zone",
  about = "A reader that lost its disk refills from a peer in its own zone, not over the slow link "
    .. "to the writer.",
  phase = 3,
  params = { files = 100, bytes = "256KiB", latency = "50ms", bandwidth = "50Mbit/s", zones = true },
  cluster = function(params)
    local zones = { ["writer-1"] = "west", ["reader-1"] = "west", ["reader-2"] = "east", ["reader-3"] = "east" }
    return { writers = 1, readers = 3, zones = params.zones and zones or nil }
  end,

  run = function(c)
    local neighbour, reader = c:node("reader-2"), c:node("reader-3")
    for _, east in ipairs{ neighbour, reader } do
      for _, west in ipairs{ c:node("writer-1"), c:node("reader-1") } do
        c.net:link(east, west, { latency = c.params.latency, bandwidth = c.params.bandwidth })
      end
    end

    c:window("new files")
    c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("5m")
    c:sleep("1m")

    c:window("refill")
    reader:kill{}
    reader:replace{ identity = "stable", volume = "lost", grace = 0 }
    c:wait(function() return reader:up() end, "1m", "the reader is running")
    local started_at = c:now()
    c:wait(function() return reader:ready() and reader:holds_all() end, "5m", "the reader is ready")
    local took = c:now() - started_at
    c:metric("refill, s", took)
    c:check(not c.params.zones or took < 3, "the refill took " .. took .. " s, as if it had crossed zones")
  end,
}
