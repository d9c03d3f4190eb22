-- With max_staleness a reader stays ready while files are merely late. It is unready once it has been behind for longer
-- than that, because it cannot write or is cut off, and ready again when it has caught up. A merge of the files that
-- it lacks does not reset the time. A file whose last copy is lost keeps no node unready.
return {
  name = "catchup-bounded-staleness",
  about = "A node becomes unready when it has been behind, or without a leader, for longer than `max_staleness`, and ready again when it has caught up.",
  cluster = { writers = 1, readers = 2, config = { max_staleness = "30s" } },
  expect = { lost = 1 },

  run = function(c)
    local writer, reader, other = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local function is_ready() return reader:ready() end
    local function suffer(what, begin, meanwhile, finish)
      begin()
      for step = 1, 6 do
        meanwhile()
        c:sleep("10s")
        c:check(step > 2 or is_ready(), "the reader is unready too early when it is " .. what)
      end
      c:check(not is_ready() and other:ready(), "the reader alone should be unready when it is " .. what)
      finish()
      c:wait(is_ready, "30s", "the reader is ready again after it was " .. what)
      c:check(reader:query{}.complete, "the reader is ready and incomplete after it was " .. what)
    end

    reader:disk{ slow = "500ms" }
    c:flush{ files = 30, every = "2s", bytes = "4KiB" }
    c:check(is_ready(), "the reader is unready although files are only a little late")
    reader:disk{}
    c:settle("1m")

    suffer("full", function() reader:disk{ full = true } end, function()
      c:flush{ files = 2, bytes = "4KiB" }
      c:sleep("100ms")
      c:compact{ inputs = #c:manifest() }
    end, function() reader:disk{} end)
    suffer("cut off", function() c.net:isolate(reader) end, function() end, function() c.net:heal() end)

    reader:disk{ full = true }
    other:disk{ full = true }
    local path = c:flush{ files = 1 }[1]
    c:sleep("5s")
    writer:remove(path)
    reader:disk{}
    other:disk{}
    c:sleep("90s")
    c:check(is_ready() and other:ready(), "a lost file keeps the readers unready")
  end,
}
