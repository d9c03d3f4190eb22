-- A writer starts on the folder of an older version, which has no marker, and an unregistered file without a note.
-- Each round obstructs the search for that file in another way.
return {
  name = "older-folder-on-a-failing-disk",
  about = "The files that an older version left are registered in spite of disk errors and a crash.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer, count = c:node("writer-2"), 0
    local function upgrade(config, obstruct)
      count = count + 1
      local path = "db/cpu/2026/01/01/00/" .. count .. ".parquet"
      writer:kill()
      writer:remove("recovery:clean")
      writer:put(path, 100)
      c.net:isolate(writer, { for_ = "2s" })
      writer:start{ config = config }
      c:sleep("1s")
      obstruct()
      c:sleep("20s")
      writer:disk{}
      c:sleep("5s")
      local entry = c:manifest()[count]
      c:check(entry ~= nil and entry.size_bytes == 100, path .. " is not registered")
    end
    for _, fault in ipairs{ "list_error", "read_error", "stat_error" } do
      upgrade({}, function() writer:disk{ [fault] = 1 } end)
    end
    upgrade({}, function()
      local link = c:attacker{ on_path = { c:node("writer-1"), writer } }
      link:drop{ type = "ForwardApply", from = writer }
      c:sleep("20s")
      writer:kill()
      link:stop()
      writer:start()
    end)
    upgrade({ role = "reader" }, function()
      c:sleep("20s")
      writer:restart{ config = { role = "writer" } }
    end)
    upgrade({ replication_catchup_enabled = false }, function() end)
  end,
}
