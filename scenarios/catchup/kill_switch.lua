-- Operators can switch catch-up off (replication_catchup_enabled = false). The node then never walks
-- the manifest: a reader that was down learns of new files from the log alone. Its query gate has
-- nothing to wait for, and stays open.
return {
  name = "catchup-kill-switch",
  about = "With catch-up disabled, a reader is ready without walking the manifest and still fetches the files that the log announces.",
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
    c:check(off:status().started_at == 0, "catch-up began although it is off")
    c:check(off:status().entries_walked == 0, "catch-up visited entries although it is off")
    c:check(on:status().completed_at ~= 0, "the other reader did not catch up")
    c:check(off:ready(), "a running reader without catch-up is not ready")
    c:check(not off:query{}.gated, "a gate without catch-up refuses queries")
  end,
}
