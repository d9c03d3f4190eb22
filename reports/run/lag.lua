-- Condenses the lags of any number of copies to what fits into plots.
local lag = {}

---@class run.Copies The last three members have an element for each copy that arrived, in the order of the file.
---@field nodes string[] the nodes that needed a copy
---@field counts table<string, integer> how many copies each node needed
---@field arrived_on string[]
---@field lags_s number[]
---@field stages_s number[][] by stage, then by copy

---@alias run.Group { name: string, slowest_s: number, shares: number[] } `shares` is by stage.
---@alias run.Curve number[][] A point is { lag, percent arrived }.
---@alias run.Distribution { all: run.Curve, nodes: { node: string, count: integer, points: run.Curve }[] }

local STEP_SHARE = 0.01 -- The next point of a curve skips this share of the slower copies.

-- Typical and slow copies wait for different things. With few copies, an earlier group is the last.
local GROUPS = {
  { up_to_percent = 50, name = "fastest half", last_name = "all" },
  { up_to_percent = 90, name = "next 40 %", last_name = "slowest half" },
  { up_to_percent = 99, name = "next 9 %", last_name = "slowest 10 %" },
  { up_to_percent = 100, last_name = "slowest 1 %" },
}

--- Skips a group whose stages took no time, as in older results.
local function make_groups(copies, fastest_first)
  local groups, last = {}, 0
  for _, group in ipairs(GROUPS) do
    local first, shares, total_s = last + 1, {}, 0.0
    last = (#fastest_first * group.up_to_percent + 99) // 100
    for stage, stages_s in ipairs(copies.stages_s) do
      local sum_s = 0.0
      for rank = first, last do sum_s = sum_s + stages_s[fastest_first[rank]] end
      shares[stage], total_s = sum_s, total_s + sum_s
    end
    if total_s > 0 then
      for stage, sum_s in ipairs(shares) do
        shares[stage] = total_s < math.huge and sum_s / total_s or 0
      end
      groups[#groups + 1] = { name = last == #fastest_first and group.last_name or group.name,
        slowest_s = copies.lags_s[fastest_first[last]], shares = shares }
    end
  end
  return groups
end

--- Returns the curve of one node, or of all for nil. A curve that ends below 100 % has missing copies.
local function make_curve(copies, fastest_first, needed_count, node)
  local lags_s = {}
  for _, copy in ipairs(fastest_first) do
    if not node or copies.arrived_on[copy] == node then
      lags_s[#lags_s + 1] = copies.lags_s[copy]
    end
  end
  local points, count = {}, 1
  while count <= #lags_s do
    points[#points + 1] = { lags_s[count], 100 * count / needed_count }
    count = count + 1 + math.floor(STEP_SHARE * (#lags_s - count))
  end
  return points
end

--- Returns the copies that arrived in groups from fast to slow, and their distribution if there are any.
---@param copies run.Copies
---@param needed_count integer the number of copies, including missing ones
---@param shown string[] the nodes that get a curve
---@return run.Group[], run.Distribution?
function lag.condense(copies, needed_count, shown)
  local lags_s, fastest_first, curves = copies.lags_s, {}, {}
  if #lags_s == 0 then return {}, nil end
  for copy = 1, #lags_s do fastest_first[copy] = copy end
  table.sort(fastest_first, function(a, b)
    local a_s, b_s = lags_s[a], lags_s[b]
    return a_s < b_s or a_s == b_s and a < b
  end)
  for _, node in ipairs(shown) do
    curves[#curves + 1] = copies.counts[node] and { node = node, count = copies.counts[node],
      points = make_curve(copies, fastest_first, copies.counts[node], node) }
  end
  return make_groups(copies, fastest_first),
    { all = make_curve(copies, fastest_first, needed_count), nodes = curves }
end

return lag
