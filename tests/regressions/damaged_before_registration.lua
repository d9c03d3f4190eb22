-- A writer is killed with four kinds of unregistered flushes. They are damaged before its first or second restart.
return {
  name = "damaged-before-registration",
  about = "A flush that differs from what was acknowledged is not registered by any later process.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  expect = { lost = 10 }, -- The two rewrites count too.
  run = function(c)
    local writer = c:node("writer-2")
    local listed = writer:flush{ bytes = 1000 }[1]
    c:settle()
    local sha256 = writer:sha256(listed)
    for round, kind in ipairs{ "truncate", "flip" } do
      c.net:isolate(writer)
      local paths = writer:flush{ files = 2, bytes = 1000 }
      writer:flush{ path = paths[2], bytes = 2000 }
      writer:rewrite(listed)
      paths[3] = listed
      paths[4] = writer:flush{ path = "db/cpu/2026/01/01/00/" .. kind .. ".parquet", bytes = 1000, request_id = round }[1]
      writer:kill{ host = true }
      if round == 2 then
        writer:start()
        c:sleep("2s")
        writer:kill{ host = true }
      end
      for _, path in ipairs(paths) do writer:corrupt(path, { kind = kind }) end
      c.net:heal()
      writer:start()
      c:sleep("20s")
      writer:restart()
      c:sleep("20s")
      c:check(#c:manifest() == 1 and writer:sha256(listed) == sha256, "a damaged file is registered")
    end
  end,
}
