-- Formats the member `effects` of a result: what the faults and attacks of a run did.
local columns = require "reports.run.columns"
local list = require "sim.base.lua.list"
local read_effects = require "reports.run.result".effects

local effects = {}

local function phrase(count, record)
  return ("%.0f %s%s %s"):format(count, record.unit, count == 1 and "" or "s", record.outcome)
end

--- Returns phrases such as "12 answers forged", one for each thing that was counted. They are not escaped. Triggers are
--- skipped, because the faults that they inject have records of their own.
---@param result table result.json, in which `effects` may be absent
---@return string[]
function effects.summary(result)
  local groups = list.group(read_effects(result.effects, {}), function(record)
    return record.count > 0 and record.kind ~= "trigger" and record.unit .. " " .. record.outcome
  end)
  return list.map(groups, function(group)
    local count = 0
    for _, record in ipairs(group) do count = count + record.count end
    return phrase(count, group[1])
  end)
end

--- Adds the table of all records to the page of a run.
---@param page html.Page
---@param result table result.json
---@param names pod_names.Names
function effects.put(page, result, names)
  local records = read_effects(result.effects, names)
  if #records == 0 then return end
  page:put("<h2>Effects of faults and attacks</h2>\n")
  page:section(records, {
    label = "Effects of faults and attacks",
    columns.name("line", function(record)
      return record.file and ("%s:%.0f"):format(record.file, record.line)
    end),
    columns.name("call", "call"), columns.name("kind", "kind"),
    columns.sentence("nodes", function(record) return table.concat(record.nodes, ", ") end),
    columns.text("effect", function(record)
      return record.count > 0 and phrase(record.count, record) or "none"
    end),
  })
end

return effects
