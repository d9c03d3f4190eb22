-- Checks the rules of controllers, kubelets and Nodes, each citing the Kubernetes documentation that demands it. One
-- rule a run: replisim run rules.lua --set part=statefulset --set "rule=...". Without a rule, the names are printed.
local t = {}

-- Fields that make all times whole seconds: a pod ends at once, starts after 2 s, and is ready 3 s later.
function t.timed(fields)
  local all = {
    name = "web", role = "reader", terminationGracePeriodSeconds = 0, start_delay = 2, dns_delay = 0,
    readinessProbe = {
      path = "/healthz", initialDelaySeconds = 3, periodSeconds = 1, failureThreshold = 30,
    },
  }
  for key, value in pairs(fields or {}) do all[key] = value end
  return all
end

-- The events with these reasons, as "5 Ready web-2, ...".
function t.told(set, reasons)
  local lines = {}
  for _, event in ipairs(set:events()) do
    if (" " .. reasons .. " "):find(" " .. event.reason .. " ", 1, true) then
      lines[#lines + 1] = ("%g %s %s"):format(event.time, event.reason, event.pod)
    end
  end
  return table.concat(lines, ", ")
end

-- The times of the events with that reason, as "10 30 70".
function t.times(set, reason)
  return (t.told(set, reason):gsub(" %a+ [^,]+,?", ""))
end

-- The sections of a rule in which this call is meant to have no effect.
function t.without_effect(call)
  return { expect = { may_have_no_effect = { call } } }
end

function t.same(seen, wanted)
  if seen ~= wanted then error(("\n  seen:   %s\n  wanted: %s"):format(tostring(seen), tostring(wanted)), 2) end
end

function t.refused(wanted, call, ...)
  local is_done, why = pcall(call, ...)
  if is_done or not why:find(wanted, 1, true) then
    error(("\n  seen:   %s\n  wanted: %s"):format(is_done and "no error" or why, wanted), 2)
  end
end

-- Loads the rules of the file selected by `part`. A rule's `more` table may override sections of the scenario. With
-- `breaks_cluster`, the rule passes if its function raises no error, whatever the checkers find.
local function load_selected_rule(params)
  local rules, names = {}, {}
  require("_" .. params.part)(t, function(name, source, story, more)
    assert(rules[name] == nil, name .. " is there twice")
    assert(source:find("^https://kubernetes%.io/docs/") or source:find("^docs/"), name .. " cites no page")
    rules[name], names[#names + 1] = { story = story, more = more or {} }, name
  end)
  return rules[params.rule], names
end

local function overridable_section(key, default)
  return function(params)
    local rule = load_selected_rule(params)
    return rule and rule.more[key] or default
  end
end

return {
  name = "kubernetes-rules",
  about = "Controllers, kubelets and machines do what the Kubernetes documentation says.",
  params = { part = "statefulset", rule = "" },
  cluster = overridable_section("cluster", { writers = 1, readers = 3, consensus = "ideal" }),
  network = overridable_section("network"),
  expect = overridable_section("expect"),
  closing = "short",
  limit = "2h",
  run = function(c)
    local rule, names = load_selected_rule(c.params)
    if c.params.rule ~= "" then
      assert(rule, "no such rule").story(c)
      if rule.more.breaks_cluster then print("held in a broken cluster") end
      return
    end
    for _, name in ipairs(names) do print("rule " .. name) end
  end,
}
