-- A writer is cut off and flushes files, while a second pod gets its name. When it reconnects, it continues under an
-- alias. Its queued registrations still have the old name as their origin, and the leader has to accept them.
return {
  name = "two-writers-one-name",
  about = "An isolated writer flushes files while a second pod takes its name. It rejoins under an alias and registers those files.",
  params = { files = 3 },
  cluster = { writers = 2, readers = 2 },
  closing = "short",

  run = function(c)
    local old = c:node("writer-2")
    c.net:isolate(old)
    old:flush{ files = c.params.files, bytes = "4KiB" }
    local new = c:add{ id = old.id }
    c:wait(function() return new:ready() end, "2m", "the second pod is ready")
    local a = c:attacker{ on_path = { old, "all" } }
    a:drop{ type = "ForwardApply" } -- so that no registration gets through under the old name
    c.net:heal()
    c:wait(function() return old.goes_by ~= old.id end, "1m", "the first pod takes an alias")
    a:stop()
    c:settle("2m")
    c:check(#c:manifest() == c.params.files, "the manifest has " .. #c:manifest() .. " files")
  end,
}
