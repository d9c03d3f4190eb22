-- A pod that is replaced under the same name needs some time to stop. Meanwhile its successor must not report the process
-- or the files of that pod, or a wait for the refill ends at once and tests nothing.
local function check_empty(c, node, path, what)
  c:check(not node:has(path), what .. " has the old file")
  c:check(node:sha256(path) == nil, what .. " has the old bytes")
  c:check(#node:files() == 0, what .. " lists the old files")
  c:check(not node:holds_all(), what .. " holds all files")
  c:check(not pcall(node.remove, node, path), what .. " removes from the old disk")
  c:check(not pcall(node.corrupt, node, path), what .. " damages the old disk")
  c:check(not pcall(node.put, node, "db/extra.parquet", 1), what .. " writes to the old disk")
end

local function check_down(c, node)
  c:check(not node:up(), "the successor is up")
  c:check(not node:ready("/health"), "the successor answers a probe")
  c:check(node:query().gated, "the successor answers a query")
  c:check(next(node:members()) == nil, "the successor lists members")
  c:check(node:status().started_at == 0, "the successor has begun its catch-up")
  c:check(node:stats().catchup_started_at == 0, "the successor has the old counters of catch-up")
  c:check(c:events(node) == 0, "the successor has had events")
  c:check(not pcall(node.kill, node), "the successor's kill hits the old process")
  c:check(not pcall(node.stop, node), "the successor's stop hits the old process")
  c:check(not pcall(node.pause, node, "1s"), "the successor's pause hits the old process")
  c:check(not pcall(node.kill_at, node, { event = 1e9 }), "kill_at aims at the old process")
end

return {
  name = "successor-before-its-start",
  about = "A successor does not answer or act for the pod that it replaces.",
  cluster = { writers = 1, readers = 2, consensus = "ideal" },
  closing = "short",
  run = function(c)
    local path = c:flush{ bytes = 100 }[1]
    c:settle()
    local old = c:node("reader-1")

    local successor = assert(old:replace{ identity = "stable", volume = "lost" })
    check_empty(c, successor, path, "the successor")
    check_empty(c, old, path, "the replaced node")
    check_down(c, successor)
    c:check(old:up(), "the old process is not seen")
    c:check(successor == old and successor ~= c:node("reader-2"), "the identity is not stable")
    c:wait(function() return successor:holds_all() end, "1m", "the successor is refilled")
    c:check(successor:up() and old:has(path), "the new pod is not seen")

    successor = assert(old:replace{ identity = "stable", volume = "keep" })
    check_down(c, successor)
    c:check(successor:has(path), "a kept volume has no files")
    c:wait(function() return successor:ready() end, "1m", "the successor is ready")

    successor = assert(old:replace{ identity = "stable", volume = "keep", release = "arc-27.01", start_delay = "1m" })
    c:check(successor.release == "arc-27.01" and old.release == "current", "the releases are mixed up")
    successor = assert(old:replace{ identity = "stable", volume = "keep", release = "current" })
    c:wait(function() return successor:ready() end, "2m", "the second successor is ready")

    old:pause("1s")
    c:check(not old:ready("/readyz"), "a paused node answers a probe")
    c:sleep("2s")

    c:statefulset{ name = "db", role = "reader", emptyDir = {}, preStop = "5s" }
    for _, call in ipairs{ "delete_pod", "evict" } do
      assert(old[call](old, { grace = "10s" }))
      check_empty(c, old, path, "after " .. call .. " the node")
      c:wait(function() return old:holds_all() end, "2m", "the new pod is refilled")
    end
  end,
}
