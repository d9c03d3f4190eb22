-- Returns a function that sends SIGTERM to a node, and returns `lead` seconds before its stop begins. `arc` and
-- `arc-26.09` keep working for ten seconds after the signal; the other releases stop at once.
return function(c, node, lead)
  local delay = node.release:match("^arc") and 10 or 0
  local stop_at = c:now() + math.max(delay, lead)
  c:at(stop_at - delay, function() node:stop{} end)
  c:sleep(stop_at - lead - c:now())
end
