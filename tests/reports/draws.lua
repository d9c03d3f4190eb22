--- Returns generators of normally and of uniformly distributed numbers, which share one seeded state.
---@param state integer
---@return fun(): number normal
---@return fun(): number uniform
return function(state)
  local function uniform()
    state = state * 6364136223846793005 + 1442695040888963407
    return ((state >> 11) + 0.5) / 2 ^ 53
  end
  local function normal()
    return math.sqrt(-2 * math.log(uniform())) * math.cos(2 * math.pi * uniform())
  end
  return normal, uniform
end
