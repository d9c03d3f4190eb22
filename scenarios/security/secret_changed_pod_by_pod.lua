-- The secret of a cluster is changed by three rolling updates, while files are written all the time: every node learns
-- to accept the new secret, then signs with it, then forgets the old one (docs/reference/node.md). At each moment any two nodes
-- accept each other, so no request is refused. Afterwards the old secret opens nothing.
local OLD, NEW = "this-year", "next-year"

return {
  name = "security-secret-changed-pod-by-pod",
  about = "Three rollouts change the shared secret under load, using `second_shared_secret`. No file is lost, and the old secret is then refused.",
  params = { volume = "keep" },
  cluster = { writers = 2, readers = 3, config = { shared_secret = OLD } },
  expect = { lost = 0 },
  closing = "short",
  limit = "1h",

  run = function(c)
    local paths, is_writing = {}, true
    c:go(function()
      while is_writing do
        for _, path in ipairs(c:flush{ files = 1, bytes = "1KiB..20KiB" }) do paths[#paths + 1] = path end
        c:sleep("1s")
      end
    end)
    for step, config in ipairs{
      { shared_secret = OLD, second_shared_secret = NEW },
      { shared_secret = NEW, second_shared_secret = OLD },
      { shared_secret = NEW },
    } do
      local before = #c:manifest()
      c:rotate{ config = config, volume = c.params.volume, ready_timeout = "30s" }
      c:check(#c:manifest() > before, "nothing was registered during rollout " .. step)
    end
    is_writing = false
    c:sleep("2s")
    c:settle("1m")
    for _, node in ipairs(c:nodes()) do
      for _, path in ipairs(paths) do c:check(node:has(path), node.id .. " lacks " .. path) end
    end

    -- A pod with the first rollout's settings starts late. It accepts its peers, but signs with the dropped secret.
    local late = c:add{ config = { shared_secret = OLD, second_shared_secret = NEW } }
    c:sleep("30s")
    c:check(not late:ready() and #late:files() == 0, "the dropped secret is still accepted")
    late:restart{ config = { shared_secret = NEW } }
    c:wait(function() return late:ready() and late:holds_all() end, "1m", "the pod joins with the new secret")
  end,
}
