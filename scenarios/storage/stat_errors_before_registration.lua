-- A writer checks its disk before it registers a file that has waited, and before it recovers the files of a crashed
-- process. The disk fails just then. No other node knows these files: treating the error as "the file is gone" would
-- forget them forever, and continuing with an empty result would register an empty file.
return {
  name = "storage-stat-errors-before-registration",
  about = "A writer's disk fails to stat files that are waiting to be registered. They are registered when the disk recovers.",
  phase = 3,
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    local writer = c:node("writer-2")
    local function while_cut_off(write)
      c.net:isolate(writer)
      write()
      writer:disk{ stat_error = 1 }
      c:sleep("3s")
      c.net:heal()
      c:sleep("20s")
      writer:disk{}
      c:settle("3m")
    end
    local function crash()
      writer:kill{ host = true } -- its kernel would still send the registration
      writer:start()
    end

    local path = c:flush{ bytes = "4KiB" }[1]
    c:settle("1m")
    while_cut_off(function() -- the next process finds a new file by its note
      writer:flush{ bytes = "4KiB" }
      crash()
    end)
    while_cut_off(function() -- the next process finds a rewrite by its on-disk note
      writer:rewrite(path)
      crash()
    end)
    writer:restart{ down = "1s" } -- no connection is left in which the first try could wait
    c:settle("1m")
    while_cut_off(function() writer:flush{ bytes = "4KiB" } end)
  end,
}
