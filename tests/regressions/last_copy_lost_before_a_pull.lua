-- The only copy of a file is damaged or removed, and an ordinary pull notices that before any scrub or peer does. The
-- pull follows the file's registration, or the replay of the log on a node without catch-up. The writer must still
-- report the file as lost (behaviour.md 7.4), and later rescans must not report it again.
local function damage(node, path, kind)
  if kind == "remove" then
    node:remove(path)
  else
    node:corrupt(path, { kind = kind })
  end
end

return {
  name = "last-copy-lost-before-a-pull",
  about = "A node reports the loss of its only copy once, whichever check notices the damage.",
  cluster = { writers = 1, readers = 0, config = { replication_catchup_enabled = false } },
  closing = "short",
  expect = { lost = 4 },

  run = function(c)
    local writer = c:node("writer-1")
    local reports = {}
    c:go(function()
      while true do
        local _, path = c:wait_event("file-given-up", { node = writer, timeout = "1h" })
        if path then reports[path] = (reports[path] or 0) + 1 end
      end
    end)
    local function expect_one_report(path, cause)
      c:sleep("4m")
      c:check(reports[path] == 1, ("%s: %d reports of the loss"):format(cause, reports[path] or 0))
    end

    for _, kind in ipairs{ "flip", "truncate" } do
      local path = writer:flush{ bytes = 100 }[1]
      c:sleep("5s")
      writer:kill()
      damage(writer, path, kind)
      writer:start()
      expect_one_report(path, kind .. " before a restart")
    end

    for _, kind in ipairs{ "truncate", "remove" } do
      c:go(function() writer:flush{ bytes = 100 } end)
      local _, path = c:wait_event("file-registered", { node = writer })
      c:check(path, "the file is not registered")
      damage(writer, path, kind)
      expect_one_report(path, kind .. " at the registration")
    end
  end,
}
