-- A writer is killed with new files that nobody else knows of, three times. The next life finds them by listing its
-- disk, on which they come after more than a page of others. The disk fails at that listing, and then at the reading of
-- the files, and is well again later. The last time catch-up is off, so nothing else asks whether the manifest is
-- current.
return {
  name = "storage-left-among-thousands",
  about = "Files that a killed writer left behind a page of others are registered, although its disk fails at first.",
  params = { files = 1010 },
  cluster = function(p) return { writers = 2, readers = 1, files = { count = p.files, bytes = 100 } } end,
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    local function leave_files(config, fault)
      local count = #c:manifest()
      c.net:isolate(writer)
      local left = writer:flush{ files = 20, bytes = 100, measurement = "mem" }
      writer:kill{ host = true }
      writer:start{ config = config }
      c:sleep("10s")
      writer:disk(fault) -- its notes are read by now
      c.net:heal()
      c:sleep("20s")
      writer:disk{}
      c:sleep("10s")
      c:check(#c:manifest() == count + #left, "files stay unregistered")
      c:settle("2m")
    end

    leave_files({}, { list_error = 1 })
    leave_files({}, { read_error = 0.3 })
    leave_files({ replication_catchup_enabled = false }, {})
  end,
}
