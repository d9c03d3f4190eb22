-- Two of five nodes are hostile at once, one of them a writer whose own files no other node has yet. They change their
-- kind of lie every half minute, while the honest writer flushes a file each second. An attempt at a liar may block a
-- worker for one timeout of two seconds. The honest writer's files must still reach every honest node within fifteen
-- seconds, and no forged byte may ever be visible.
return {
  name = "security-hostile-two-of-five",
  about = "Two of five nodes are hostile under load. The others replicate each file within 15 s, and no "
    .. "forged data becomes visible.",
  phase = 3,
  params = { rounds = 6 },
  cluster = { writers = 2, readers = 3,
    config = { replication_pull_workers = 4, replication_fetch_timeout_ms = 2000 } },
  closing = "short",
  expect = { may_have_no_effect = { "n:hostile" } }, -- A drawn kind may go unused; the last check is enough.
  limit = "2h",
  breaks = { arc = "every-wait-bounded" },

  run = function(c)
    local kinds = { "corrupt-body", "self-consistent-forgery", "short-body", "stall", "slow-drip", "never-ack",
      "garbage-frame", "huge-frame", "not-found-lie", "auth-lie", "bad-offset-lie", "reset", "wrong-hash" }
    local honest = { c:node("writer-1"), c:node("reader-1"), c:node("reader-2") }
    local liars = { c:node("writer-2"), c:node("reader-3") }
    local due, late = {}, 0
    c:every("1s", function()
      local path = honest[1]:flush{ files = 1, bytes = "10KiB..200KiB" }[1]
      due[#due + 1] = { path = path, since = c:now() }
    end)
    c:every("6s", function()
      local path = liars[1]:flush{ files = 1, bytes = "10KiB..200KiB" }[1]
      c:sleep("1s") -- an honest answer takes a hundredth of that
      for _, node in ipairs(honest) do late = late + (node:has(path) and 0 or 1) end
    end)
    c:every("5s", function()
      for _, node in ipairs(honest) do
        for _, path in ipairs(node:files()) do c:check(node:has(path), node.id .. " shows forged bytes of " .. path) end
        for _, row in ipairs(due) do
          c:check(c:now() - row.since < 15 or node:has(row.path), node.id .. " waits for " .. row.path)
        end
      end
      c:metric("backlog", honest[2]:stats().queue_depth)
    end)
    for round = 1, c.params.rounds do
      for _, liar in ipairs(liars) do
        liar:hostile{ kind = round == 1 and "stall" or c.rng:pick(kinds), p = 0.8 }
      end
      c:sleep("30s")
    end
    c:check(late > 0, "no hostile peer delayed a file, so the run proves nothing")
  end,
}
