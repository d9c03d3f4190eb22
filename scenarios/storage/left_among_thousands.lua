-- Three times, a writer is killed with new files that no other node knows of. The next process finds them by their
-- notes, which come after more than a page of other names. The first time listings then fail for a while, and the second
-- time reads do. The third time catch-up is off, so nothing else checks whether the manifest is current.
return {
  name = "storage-left-among-thousands",
  about = "A killed writer has unregistered files among more than a thousand others. It finds and registers them, although its disk fails at first.",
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
      writer:disk{ list_error = fault.list_error or false } -- it lists its files only when it starts
      writer:start{ config = config }
      c:sleep("10s")
      if fault.read_error then writer:disk(fault) end -- it has read its notes of unregistered files by now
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
