-- Operators can switch catch-up off (replication_catchup_enabled = false). The node then never walks
-- the manifest: a reader that was down learns of new files from the log alone. Its query gate has
-- nothing to wait for, and stays open.
return {
  name = "catchup-kill-switch",
  about = "With catch-up switched off a reader still fetches the files that the log announces.",
  phase = 3,
  params = { files = 20 },
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local off, on = c:node("reader-1"), c:node("reader-2")
    c:flush{ files = c.params.files }
    c:settle("1m")
    off:stop{}
    on:stop{}
    c:flush{ files = c.params.files }
    off:start{ config = { replication_catchup_enabled = false, query_gate_on_catchup = true } }
    on:start{}
    c:settle("5m")
    c:check(off:status().started_at == 0, "a walk began though catch-up is off")
    c:check(off:status().entries_walked == 0, "entries were walked though catch-up is off")
    c:check(on:status().completed_at ~= 0, "the other reader did not walk")
    c:check(off:ready(), "without catch-up a reader that is up is ready")
    c:check(not off:query{}.gated, "a gate without catch-up refuses queries")
  end,
}
