-- An incident, written by `replisim import-k8s` from crash_loop.events.json.
-- Time 0 is 2026-03-14T23:57:28Z. The times in the comments are UTC.
--
-- Simulated:
--   release current (replisim's own implementation)
--
-- Assumed:
--   these pods have no events, and run throughout (--pods): arc-0
--   arc has 3 pods: no higher ordinal has events (--replicas, --pods)
--   pods of arc keep their volume, and have 30 s to stop (--pods, --volume)
--   arc-0 is a writer (--role)
--   pods without a role are readers (--role)
--   pods that are down when the events end return, unless they were deleted permanently
--
-- Ignored:
--   1 event without effect on a node, such as Pulled or SuccessfulCreate

-- The node that simulates each pod.
local nodes = {
  ["arc-0"] = "writer-1",
  ["arc-1"] = "reader-1",
  ["arc-2"] = "reader-2",
}

-- The readiness probe of each pod.
local probes = {
  ["arc-0"] = "/readyz",
  ["arc-1"] = "/readyz",
  ["arc-2"] = "/readyz",
}

-- How pods are replaced. With `grace = 0` an old process that is still stopping is killed immediately.
local new_pod = { identity = "stable", volume = "keep", grace = 0 }
local new_container = { identity = "stable", volume = "keep", address = "keep", grace = 0 }

return {
  name = "arc-incident",
  about = "The incident of arc that began at 2026-03-14T23:57:58Z.",
  -- The load is synthetic: `files` at first, then one more at the interval `every`. Change it with --set.
  params = { files = 20, every = "5s", bytes = "64KiB", after = "1m" },
  cluster = {
    writers = 1, readers = 2,
    release = "current",
  },
  limit = "2h",
  expect = { lost = 0 }, -- the run fails if a file is lost
  run = function(c)
    c:warn("The input names no image, so only its Kubernetes settings are used. It was imported as the release current, replisim's own implementation (--release).")
    c:go(function() c:flush{ files = c.params.files, bytes = c.params.bytes } end)
    c:every(c.params.every, function() c:flush{ bytes = c.params.bytes } end)
    local function pod(name) return c:node(nodes[name]) end
    -- Readiness and health are not forced. They are compared with what Kubernetes saw.
    local compared, differing, shown = 0, 0, {}
    local function compare(name, seen)
      if seen == "ready" then c:sleep("0.9s") end -- times are rounded down to seconds
      local n = pod(name)
      local here = n:ready(probes[name]) and "ready" or n:up() and "not ready" or "down"
      compared = compared + 1
      if seen == here or (seen == "not ready" and here == "down") then return end
      differing = differing + 1
      if not shown[name .. seen] then print(name .. " was " .. seen .. " in Kubernetes, and is " .. here .. " here") end
      shown[name .. seen] = true
    end

    c:at("30s", function() pod("arc-2"):stop{ grace = "30s" } end)               -- 23:57:58 Killing
    --    32s: arc-2                                                             -- 23:58:00 Scheduled to node-c
    c:at("37s", function() pod("arc-2"):replace(new_pod) end)                    -- 23:58:05 Started
    c:at("40s", function() pod("arc-2"):kill{ host = false } end)                -- 23:58:08 exited, estimated
    c:at("40.1s", function() pod("arc-2"):start() end)                           -- 23:58:08 Started, estimated
    c:at("44s", function() pod("arc-2"):kill{ host = false } end)                -- 23:58:12 BackOff
    c:at("54s", function() pod("arc-2"):start() end)                             -- 23:58:22 Started, estimated
    c:at("1m42s", function() compare("arc-1", "down") end)                       -- 23:59:10 Unhealthy (liveness)
    c:at("1m44s", function() pod("arc-2"):kill{ host = false } end)              -- 23:59:12 exited, estimated
    c:at("1m52s", function() compare("arc-1", "down") end)                       -- 23:59:20 Unhealthy (liveness), estimated
    c:at("2m2s", function() compare("arc-1", "down") end)                        -- 23:59:30 Unhealthy (liveness)
    c:at("2m2s", function() pod("arc-1"):stop{ grace = "30s" } end)              -- 23:59:30 Killing (liveness probe)
    c:at("2m4s", function() pod("arc-2"):start() end)                            -- 23:59:32 Started, estimated
    c:at("2m5s", function() pod("arc-1"):replace(new_container) end)             -- 23:59:33 Started
    c:at("2m55s", function() pod("arc-2"):kill{ host = false } end)              -- 00:00:23 exited, estimated
    c:at("3m35s", function() pod("arc-2"):start() end)                           -- 00:01:03 Started
    c:at("3m42s", function() pod("arc-2"):kill{ host = false } end)              -- 00:01:10 exited, estimated
    --    3m42s: arc-2                                                           -- 00:01:10 BackOff
    c:at("3m52s", function() pod("arc-2"):start() end)                           -- 00:01:20 returns, estimated

    c:sleep("3m52s") -- to the last event
    c:sleep(c.params.after)
    print(compared - differing .. " of " .. compared .. " probes agree with Kubernetes")
    c:metric("probes that differ", differing)
    if 2 * differing > compared then
      c:warn("This replay did not reproduce the incident: most probes disagree with Kubernetes.", { first = true })
    end

    -- The verdict: the run fails unless the cluster works again.
    c:wait(function() return c:leader() ~= nil end, "5m", "a leader is elected")
    c:settle("5m")
  end,
}
