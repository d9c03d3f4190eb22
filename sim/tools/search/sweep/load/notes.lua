-- Builds the caveats for the `notes` field of a result that was computed from traces.
local format = require "sim.base.lua.format"
local words = require "reports.lag.words"

local notes = {}

local function add_node_caveats(add, node)
  local name = node.name:sub(1, 100)
  if not node.has_trace then
    add("%s ran too, but has no trace here, so its copies are not counted.", name)
    return
  end
  if node.ahead_s ~= 0 then
    add("The clock of %s was %s %s the others. Its times are corrected, to within %s.", name,
      format.seconds(math.abs(node.ahead_s)), node.ahead_s > 0 and "ahead of" or "behind",
      words.clock_precision(node.within_s))
  end
  if node.gone_s > 0 then
    add("%s ended %s before the others without a graceful stop, and did not restart.", name,
      format.seconds(node.gone_s))
  end
  if node.set_back_s > 0.1 then
    add("The clock of %s was set back by %s during the run.", name, format.seconds(node.set_back_s))
  end
end

--- Returns the notes, each followed by a zero byte.
---@param about { nodes: table[], empty: string?, cut_lines: integer, lost_lines: integer } see struct sim_traces
---@return string
function notes.render(about)
  local lines, uncompared, traced_count = {}, {}, 0
  local function add(template, ...) lines[#lines + 1] = template:format(...) .. "\0" end
  for _, node in ipairs(about.nodes) do
    add_node_caveats(add, node)
    if node.has_trace then traced_count = traced_count + 1 end
    if node.has_trace and not node.is_compared then uncompared[#uncompared + 1] = node.name end
  end
  if traced_count > 1 and #uncompared > 0 then
    add("The clock offset of these nodes is unknown, because they exchanged no file with a \z
      traced node: %s.", table.concat(uncompared, ", "):sub(1, 239))
  end
  if about.empty then add("%s is empty.", about.empty:sub(1, 300)) end
  if about.cut_lines > 0 then
    add("%d %s truncated and ignored, which happens when a node is killed.", about.cut_lines,
      about.cut_lines == 1 and "line was" or "lines were")
  end
  if about.lost_lines > 0 then
    add("%d lines are missing, because the trace could not be written.", about.lost_lines)
  end
  return table.concat(lines)
end

return notes
