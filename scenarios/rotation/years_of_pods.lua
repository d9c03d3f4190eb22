-- Every batch job and uniquely named pod leaves its name in the cluster's node table, and a node can track only a
-- thousand peers. If departed pods filled that limit, a new pod would get every file and be ready, but no peer
-- would fetch from it; and a cluster that had run well for years would no longer know its own members after an
-- ordinary restart. So current members take precedence over departed pods, and the table drops departed pods after
-- a day, or sooner when it is crowded.
return {
  name = "years-of-pods",
  about = "The node table holds a thousand departed pods. A new writer's files are still registered and "
    .. "replicated, also after all nodes restart.",
  phase = 4,
  params = { names = 1000, files = 2 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  limit = "3h",

  run = function(c)
    for i = 1, c.params.names do -- add records like those that joins leave behind
      local id = "job-" .. i
      c:leader():propose{ type = "AddNode", node = { id = id, name = id, role = "reader", cluster_name = "prod",
        address = "", state = "healthy", version = "x", core_count = 1 } }
    end
    local new = c:add{ role = "writer" }
    c:wait(function() return new:ready() end, "1m", "the new writer is ready")
    new:flush{ files = c.params.files }
    c:settle("2m")
    c:check(#c:manifest() == c.params.files, "the new writer's files are not registered")

    c:truncate_log() -- so that restarted nodes load the table from a snapshot, ordered by name
    c:rotate{}
    for _, writer in ipairs(c:writers()) do writer:flush{ files = c.params.files } end
    c:settle("2m")
    c:check(#c:manifest() == 3 * c.params.files, "after a restart files are not registered")

    c:sleep("30m")
    local answer = c:leader():propose{ type = "UpdateNodeState", node_id = "job-100", new_state = "healthy" }
    c:check(answer.status ~= "ok", "names of pods that are gone stay in the node table")
  end,
}
