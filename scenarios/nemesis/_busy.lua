-- The busy runs of everything.lua. For about a minute, writes take 40 to 110 % of what the links
-- carry, while pods are replaced. Queues then seldom drain, and a node catches up or hands over
-- while new files keep arriving. Small files on thin links make that cheap.
local busy = {}

local FILE_BYTES = 30000

--- Draws the rate of writes, and sets the bandwidth of which they take the drawn share.
---@param rng replisim.Rng
---@param drawn table the set-up so far, with its cluster
function busy.draw_load(rng, drawn)
  local cluster = drawn.cluster
  local peer_count = cluster.writers + cluster.compactors + cluster.readers - 1
  -- Clients use all writers, and c:flush only the primary. A writer sends its files to each peer.
  local sent_copies = peer_count / (drawn.has_clients and cluster.writers or 1)
  drawn.load = { files_per_min = rng:int(80, 160), percent = rng:int(40, 110) }
  local sent_bytes_per_s = sent_copies * FILE_BYTES * drawn.load.files_per_min / 60
  drawn.network.bandwidth = math.floor(sent_bytes_per_s * 100 / drawn.load.percent)
end

--- Writes until `c.drawn.until_s`, at a rate that does not depend on the cluster's progress.
---@param c replisim.Cluster
function busy.start_load(c)
  local drawn = c.drawn
  local options = { rate = drawn.load.files_per_min .. "/min",
    arrivals = c.rng:pick{ "even", "poisson" },
    bytes = ("%dB..%dB"):format(FILE_BYTES * 2 // 3, FILE_BYTES * 4 // 3) }
  if drawn.has_clients then
    local clients = c:clients(options)
    c:at(drawn.until_s, function() clients:stop() end)
  else
    options.files = drawn.load.files_per_min * drawn.until_s // 60
    c:go(function() c:flush(options) end)
  end
end

--- Replaces pods until `c.drawn.until_s`, singly and by rollouts.
---@param c replisim.Cluster
function busy.start_replacements(c)
  local drawn = c.drawn
  local faults = drawn.has_kubernetes and { "revision", "revision", "delete_pod" }
    or { "rollout", "rotate" }
  c:nemesis{ faults = faults, swarm = false, every = "5s..15s", heal = "1s..8s",
    until_ = drawn.until_s, max_down = drawn.max_down, recoverable = drawn.is_recoverable,
    within_model = drawn.is_within_model }
end

return busy
