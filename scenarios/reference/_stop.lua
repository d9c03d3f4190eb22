-- Returns a function that sends SIGTERM to a node, and returns `lead` seconds before its stop begins. Some releases
-- keep working for several seconds after the signal.
local release_facts = require("replisim.tables").release_facts

return function(c, node, lead)
  local delay = release_facts[node.release].stop_delay_s
  local stop_at = c:now() + math.max(delay, lead)
  c:at(stop_at - delay, function() node:stop{} end)
  c:sleep(stop_at - lead - c:now())
end
