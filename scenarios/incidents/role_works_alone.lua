-- Arc #870, fixed by #877. A chart gave the compactor's pod no address for consensus. The node could not start its
-- cluster component, logged a line, and kept running standalone, healthy in every probe. It fell back to its configured
-- role and compacted concurrently with the member that held that role.
--
-- Here: a compactor is added that can reach no peer for ten minutes. It must not report ready, answer queries or
-- compact. When the network heals, it joins and then does its work.
return {
  name = "incident-role-works-alone",
  about = "A compactor that cannot reach the cluster is not ready, answers no queries and compacts nothing until it has joined.",
  params = { alone = "10m", files = 12 },
  cluster = { writers = 1, readers = 2, config = { query_gate_on_catchup = true } },
  closing = "short",

  run = function(c)
    c:flush{ files = c.params.files }
    c:settle("1m")
    local compactor = c:add{ role = "compactor" }
    c.net:isolate(compactor)
    local watched, was_ready, answered = 0, 0, 0
    local watch = true
    c:every("1s", function()
      if watch and compactor:up() then
        watched = watched + 1
        was_ready = was_ready + (compactor:ready() and 1 or 0)
        answered = answered + (compactor:query{}.gated and 0 or 1)
      end
    end)
    c:sleep(c.params.alone)
    watch = false
    c:check(watched > 60, "it was up in " .. watched .. " samples only, so the run proves nothing")
    c:check(was_ready == 0, "the isolated compactor was ready in " .. was_ready .. " samples")
    c:check(answered == 0, "the isolated compactor answered queries in " .. answered .. " samples")
    c:check(#c:manifest() == c.params.files, "files were compacted while the compactor was isolated")
    c.net:heal()
    c:wait(function() return compactor:ready() end, "5m", "the compactor joins once the network has healed")
    c:compact{ inputs = c.params.files }
    c:settle("2m")
    c:check(#c:manifest() == 1, "the compactor did not merge the files after joining")
  end,
}
