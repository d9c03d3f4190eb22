-- All readers start with empty disks at the same time, as after a bad rollout, so many nodes ask few holders for the
-- same files. A reader that already has a file serves it to the others, so none depends on the origin alone. Each
-- reader refuses queries until it has all files.
return {
  name = "catchup-all-at-once",
  about = "Several readers lose their disks at once and refill from their peers. All become ready, and none "
    .. "answers a query before it has every file.",
  phase = 3,
  params = { readers = 8, files = 60 },
  cluster = function(params)
    return { writers = 3, readers = params.readers, voters = 3, config = { query_gate_on_catchup = true } }
  end,
  network = { bandwidth = "200Mbit/s" },
  closing = "short",
  breaks = { arc = "query-complete", phase3 = "query-complete" },

  run = function(c)
    c:flush{ files = c.params.files, bytes = "128KiB" }
    c:settle("5m")
    local fresh = {}
    for _, reader in ipairs(c:readers()) do
      reader:kill{}
      fresh[#fresh + 1] = reader:replace{ identity = "stable", volume = "lost", grace = 0 }
    end
    c:always("no early answer", function()
      for _, reader in ipairs(fresh) do
        local answer = reader:up() and reader:query{}
        if answer and not answer.gated and not answer.complete then return false end
      end
      return true
    end, { every = "100ms" })
    for _, reader in ipairs(fresh) do
      c:wait(function() return reader:ready() end, "5m", reader.id .. " is ready")
    end
    c:settle("1m")
  end,
}
