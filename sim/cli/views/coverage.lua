-- Prints the coverage of a sweep: the minimum counts of --reach, and which faults occurred in which protocol states.
local terminal = require "sim.cli.views.terminal"
local coverage = {}

--- Returns a row for each fault kind: the number of protocol states in which it occurred, and the names of the states
--- in which it did not.
local function count_states_per_fault(cells)
  local faults = {}
  for name, states in pairs(cells) do
    local fault = { name = name, met = 0, never = {} }
    for state, hits in pairs(states) do
      if hits > 0 then fault.met = fault.met + 1 else table.insert(fault.never, state) end
    end
    faults[#faults + 1] = fault
  end
  return faults, faults[1].met + #faults[1].never
end

--- Prints the summary lines for the --explore option.
---@param out terminal.Output
---@param sweep sweep.Summary
function coverage.explored(out, sweep)
  local faults, state_count = count_states_per_fault(sweep.novelty.cells)
  local met = terminal.map(faults, function(fault)
    return fault.name ~= "none" and fault.met > 0 and fault.name .. " " .. fault.met
  end)
  out.raw("  states       %d abstract states", sweep.novelty.states)
  out.raw("  coverage     protocol states in which each fault occurred, out of %d: %s",
    state_count, #met > 0 and table.concat(met, ", ") or "none")
end

--- Prints the protocol states in which each fault kind never occurred. Kinds that were never active share one line.
---@param out terminal.Output
---@param novelty { states: integer, cells: table<string, table<string, integer>> }
function coverage.cells(out, novelty)
  local faults, state_count = count_states_per_fault(novelty.cells)
  local cell_count, inactive = 0, {}
  for _, fault in ipairs(faults) do cell_count = cell_count + fault.met end
  out.raw("  states: %d abstract states; %d combinations of fault and protocol state:",
    novelty.states, cell_count)
  for _, fault in ipairs(faults) do
    if fault.met > 0 then
      local never = #fault.never > 0 and "; never: " .. table.concat(fault.never, " ") or ""
      out.raw("%s", terminal.wrap("  " .. fault.name,
        ("%d of %d%s"):format(fault.met, state_count, never), 16))
    else
      inactive[#inactive + 1] = fault.name
    end
  end
  if #inactive > 0 then
    out.raw("%s", terminal.wrap("  never active:", table.concat(inactive, " "), 16))
  end
end

--- Prints the summary lines for the --reach option.
---@param out terminal.Output
---@param sweep sweep.Summary
function coverage.reach(out, sweep)
  local below = #sweep.under_floor
  out.raw("  reach        %d of %d checks, faults, states and ack codes occurred often enough%s",
    sweep.floor_count - below, sweep.floor_count, below > 0 and "; too rare:" or "")
  for _, row in ipairs(sweep.under_floor) do
    out.raw("    %-14s %-28s %d of %d", row.group, row.name, row.count, row.floor)
  end
  coverage.cells(out, sweep.novelty)
end

return coverage
