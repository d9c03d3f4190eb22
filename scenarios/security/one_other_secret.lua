-- A new secret reaches only one node: that node is restarted with it, and the rollout stops there. Whichever
-- node it is, the others elect a leader without it and keep working, and the result lists it under `cut_off`.
-- With the old secret it rejoins.
return {
  name = "security-one-other-secret",
  about = "A node that restarts with another secret is refused while the others keep working. It rejoins "
    .. "with the right secret.",
  params = { who = "writer-1", files = 5 },
  cluster = { writers = 2, readers = 2, config = { shared_secret = "this-year" } },

  run = function(c)
    local odd = c:node(c.params.who)
    c:flush{ files = c.params.files }
    c:settle("1m")
    odd:restart{ config = { shared_secret = "next-year" } }
    local writer = c:node(odd.id == "writer-2" and "writer-1" or "writer-2")
    c:wait(function() return c:leader() ~= nil and writer:ready() end, "1m", "the others have a leader")
    local paths = writer:flush{ files = c.params.files }
    c:settle("1m")
    for _, node in ipairs(c:nodes()) do
      for _, path in ipairs(paths) do
        c:check(node:has(path) == (node ~= odd), node.id .. (node == odd and " was sent " or " lacks ") .. path)
      end
    end
    odd:restart{ config = { shared_secret = "this-year" } }
    c:wait(function() return odd:ready() and odd:holds_all() end, "2m", "the node is back with the right secret")
  end,
}
