-- Each fault here keeps new files from the reader. Two of a kind overlap in every order, and the fault must last until
-- both have ended, and no longer.

-- Returns the faults that have `for_`. `begin` takes its value, which is nil for a lasting fault.
local function list_settings(c, writer, reader)
  local function heal() c.net:heal() end
  return {
    { name = "disk", stop = function() reader:disk{} end,
      begin = function(for_) reader:disk{ full = true, for_ = for_ } end },
    { name = "memory", stop = function() reader:memory{} end,
      begin = function(for_) reader:memory{ fail = 1, for_ = for_ } end },
    { name = "clock", stop = function() reader:clock{} end,
      begin = function(for_) reader:clock{ skew = "-20m", for_ = for_ } end },
    { name = "hostile", stop = function() writer:hostile() end,
      begin = function(for_)
        writer:hostile{ kind = "reset", paths = "parquet$", for_ = for_ }
        collectgarbage() -- The pattern of a covered fault must stay valid.
      end },
    { name = "link", stop = heal,
      begin = function(for_) c.net:link(writer, reader, { reset = 1, for_ = for_ }) end },
    { name = "late", stop = heal,
      begin = function(for_) c.net:late(writer, reader, "8s", { for_ = for_ }) end },
    { name = "refuse", stop = function() c.net:refuse(writer, false) end,
      begin = function(for_) c.net:refuse(writer, { for_ = for_ }) end },
    { name = "blackhole", stop = heal,
      begin = function(for_) c.net:blackhole(writer, { for_ = for_ }) end },
  }
end

-- Returns the faults that always have a duration.
local function list_periods(c, writer, reader)
  return {
    { name = "pause", begin = function(time) reader:pause(time) end },
    { name = "stuck", begin = function(time) reader:disk{ stuck = time } end },
    { name = "stall", begin = function(time) c.net:link(writer, reader, { stall = time }) end },
  }
end

return {
  name = "overlapping-faults",
  about = "A second fault neither shortens the first, nor ends with it.",
  cluster = { writers = 1, readers = 1, consensus = "ideal" },
  closing = "short",
  limit = "6h",
  expect = { may_have_no_effect = { "net:partition", "net:isolate" } }, -- They end at once.
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local function check_lasts(what)
      c:sleep("10s")
      local path = writer:flush{ bytes = 100 }[1]
      c:sleep("5s")
      c:check(not reader:has(path), what .. ": the fault has ended early")
    end
    local function check_ends(what)
      c:sleep("20s")
      local path = writer:flush{ bytes = 100 }[1]
      c:wait(function() return reader:has(path) end, "5m", what .. ": the fault ends")
    end
    local function overlap(fault, first, second)
      local what = ("%s for %s, then for %s"):format(fault.name, first or "ever", second or "ever")
      fault.begin(first)
      fault.begin(second)
      check_lasts(what)
      if not (first and second) then fault.stop() end
      check_ends(what)
    end

    for _, fault in ipairs(list_periods(c, writer, reader)) do
      overlap(fault, "30s", "1s")
      overlap(fault, "1s", "30s")
    end
    for _, fault in ipairs(list_settings(c, writer, reader)) do
      overlap(fault, "30s", "1s")
      overlap(fault, "1s", "30s")
      overlap(fault, nil, "1s")
      overlap(fault, "1s", nil)
      fault.begin(nil)
      fault.begin("1s")
      fault.stop()
      fault.begin("5s")
      check_ends(fault.name .. " after its repair")
    end

    c.net:refuse(writer, true)
    check_lasts("a refusal")
    c.net:blackhole(writer)
    c.net:refuse(writer, false)
    check_lasts("a blackhole after the end of a refusal")
    c.net:heal()
    c.net:partition(writer, reader, { for_ = 0 })
    c.net:isolate(reader, { for_ = "0..3s" })
    check_ends("a partition for no time")

    reader:disk{ full = true, for_ = "30s" }
    reader = assert(reader:replace{ identity = "new", volume = "keep", grace = 0 })
    check_lasts("a disk fault on a kept volume")
    check_ends("a disk fault on a kept volume")
  end,
}
