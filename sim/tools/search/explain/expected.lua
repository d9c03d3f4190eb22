-- Finds what a node should have done next, and had not done when the run failed.
local expected = {}

--- If the node has just done something wrong, a duty that is younger than this is unlikely to be the cause.
local PATIENCE_S = 2

local function is_kind(kinds)
  local pattern = " " .. kinds .. " "
  return function(event) return pattern:find(" " .. event.kind .. " ", 1, true) ~= nil end
end

--- Each row is a duty, which an event `opens` and a later one about the same file `closes`. `opens` also gets
--- what is known of that file on the node. The most telling duties come first.
local DUTIES = {
  { "cancel its pull of $file, which the log has made obsolete",
    "rp_puller_deleted puller.c, replace puller.c", is_immediate = true,
    opens = function(event, file)
      return file.pulled and (event.kind == "deleted"
        or event.kind == "registered" and event.sha256 ~= file.pulled)
    end,
    closes = function(event)
      return event.kind == "pull-end" and event.outcome ~= "pulled"
        or event.kind == "decision" and event.error == "CANCELLED"
    end },
  { "queue a pull of $file, which it lacks",
    "take_registered node_apply.c, rescan_page node_catchup.c",
    opens = function(event, file) return event.kind == "registered" and not file.has_copy end,
    closes = is_kind "announced published deleted" },
  { "start the pull of $file, which is queued", "rp_puller_employ puller_worker.c",
    opens = function(event, file)
      return event.kind == "pull-paused" or event.outcome == "queued" and not file.pulled
    end,
    closes = is_kind "pull-begin pull-end" },
  { "try $file again in a rescan", "rp_puller_note_missing puller.c, may_be_missing node_catchup.c",
    opens = function(event)
      return event.outcome == "failed" and event.kind == "pull-end" or event.outcome == "dropped"
    end,
    closes = function(event)
      return event.outcome == "queued" or event.kind == "published" or event.kind == "deleted"
    end },
  { "notice that its copy of $file is bad", "take_next node_scrub.c, rp_presence_judge presence.c",
    opens = is_kind "copy-lost", closes = is_kind "absent published deleted" },
  { "remove its copy of $file, which is deleted",
    "node_delete_take node_delete.c, on_grace node_delete.c",
    opens = function(event, file) return event.kind == "deleted" and file.has_copy end,
    closes = is_kind "removed registered published" },
  { "get $file registered", "propose registrar.c, take_answer registrar.c",
    opens = function(event) return event.is_own and not event.error end,
    closes = is_kind "register-done registered waits compaction" },
  { "see $file replace its sources", "plan_merge compaction.c, commit_merge manifest_apply.c",
    opens = is_kind "waits", closes = is_kind "registered deleted" },
  { "end its pull of $file", "take_body fetch_client.c, rp_puller_fetched puller_worker.c",
    opens = is_kind "pull-begin", closes = is_kind "pull-end pull-paused" },
  { "finish its shutdown", "advance node_stop.c", topic = "stop",
    opens = is_kind "stop-begin", closes = is_kind "stopped" },
  { "pass its barrier", "ask_barrier node_catchup.c, on_timer read_index.c", topic = "start",
    opens = is_kind "barrier-begin",
    closes = function(event) return event.kind == "barrier-end" and not event.error end },
  { "finish its walk", "go_on catchup.c", topic = "start",
    opens = is_kind "walk-begin", closes = is_kind "walk-end" },
  { "report ready", "is_rule_met readiness.c", topic = "start",
    opens = is_kind "walk-end", closes = is_kind "ready stop-begin" },
}

local function note(file, event)
  if event.kind == "pull-begin" then file.pulled = event.sha256 end
  if event.kind == "pull-end" or event.kind == "pull-paused" then file.pulled = nil end
  if event.kind == "present" or event.kind == "published" and not event.error then
    file.has_copy = true
  elseif event.kind == "removed" or event.kind == "absent" or event.kind == "copy-lost" then
    file.has_copy = false
  end
end

--- Returns the open duties of a node as events, whose time is that at which they began.
---@param all explain.Event[] in the order of time
---@param focus explain.Focus
---@param node string
---@return explain.Event[]
function expected.find(all, focus, node)
  local files, found = {}, {}
  for _, event in ipairs(all) do
    if event.node == node and event.kind == "started" then
      for _, file in pairs(files) do file.open, file.pulled = {}, nil end
    elseif event.node == node and (not event.path or focus.files[event.path]) then
      local file = files[event.path or ""] or { open = {} }
      files[event.path or ""] = file
      for row, duty in ipairs(DUTIES) do
        if duty.closes(event) then file.open[row] = nil end
        if duty.opens(event, file) then file.open[row] = file.open[row] or event end
      end
      note(file, event)
    end
  end
  for row, duty in ipairs(DUTIES) do
    local file = files[duty.topic and focus.topics[duty.topic] and "" or focus.path]
    local opened = file and file.open[row]
    local patience_s = (focus.last and not duty.is_immediate) and PATIENCE_S or 0
    if opened and opened.time_s + patience_s < focus.time_s then
      found[#found + 1] = { time_s = opened.time_s, node = node, path = opened.path,
        text = duty[1], where = duty[2] }
    end
  end
  return found
end

return expected
