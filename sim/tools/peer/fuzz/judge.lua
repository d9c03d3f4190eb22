-- Judges an answer that differs from the model's by what wire.md permits for the request.
local client = require("sim.tools.peer.client")
local disclosure = require("sim.tools.peer.disclosure")
local native = require("sim.tools.peer.native")
local MARK = require("sim.tools.peer.request").MARK
local judge = {}

local TOLERANCE_S, FETCH_FILE = native.MAC_TOLERANCE_S, 0x20
local CLOCK_LAG_S = 3 -- The node's clock is less than this far ahead of a case's `unix_s`.
local REFUSAL_BYTES_MAX = 1024 + 4

---@class fuzz.Request one frame of a connection
---@field case fuzz.Exchange
---@field connection peer.Connection
---@field frame string|false|nil see client.split_frame
---@field message peer.Message empty if the model cannot decode the frame
---@field is_first boolean
---@field has_rest boolean further bytes follow

---@class fuzz.Judgement without a rule and a section, the answer is as right as the model's
---@field rule? string the rule that the answer breaks
---@field section? string the section that permits a difference
---@field detail? string tells findings of one rule apart. It is part of the ids in baselines.
---@field flaw? string the rule of authentication that the request breaks
---@field gain? integer 1 if the sender obtains the file, and 2 if it obtains an unregistered one
---@field ack? peer.Message what the node must announce, if it may serve the request

---@param answer peer.Message
---@return boolean
function judge.is_served(answer) return answer.type == "FetchFileAck" and answer.status == "ok" end
local is_served = judge.is_served

---- Requests ----

-- Common decoders read -0 as a real number, or require each key of wire.md 3.
local function is_ordinary(request)
  local frame, fetch = request.frame, request.message
  if not fetch.type or frame:find(":%-0[,}]") or not native.is_ordinary(frame) then return false end
  for _, key in ipairs({ "path", "node_id", "nonce", "timestamp", "hmac" }) do
    local is_zero = fetch.type == "FetchFile" and (fetch[key] == "" or fetch[key] == 0)
    if is_zero and not frame:find('"' .. key .. '":', 1, true) then return false end
  end
  return true
end

-- wire.md 5.8: a node must reject these paths.
local function is_invalid(path) return ("/" .. path .. "/"):find("/%.?%.?/") ~= nil end

-- wire.md 5.8: a node must or may reject these paths, even before it checks the MAC.
local function is_rejectable(path)
  if is_invalid(path) or #path > 1019 or path:find("[%c\\:]") or path:find("\xC2[\x80-\x9F]") then
    return true
  end
  for segment in path:gmatch("[^/]+") do
    if #segment > 250 or segment:find("%.part$") then return true end
  end
  return false
end

local function sign(case, fetch)
  return native.authenticate(fetch,
    { nonce = fetch.nonce, unix_s = fetch.timestamp, addressee = case.node.peer_id })
end

-- Returns the rule of wire.md 8 that requires a refusal. Otherwise returns nil, and whether the node may still take the
-- fetch for unauthentic. That depends on its clock, on its memory of nonces, and on how strict it is.
local function find_flaw(case, fetch)
  local right = sign(case, fetch)
  if fetch.hmac:lower() ~= right.hmac or (fetch.nonce .. fetch.node_id):find("\0") then
    return "forgery"
  elseif fetch.bound_hmac ~= "" and fetch.bound_hmac:lower() ~= right.bound_hmac then
    return "second-mac"
  end
  local ahead_s = CLOCK_LAG_S + case.skew_s + (native.now_ns() - case.began_ns) / client.SECOND
  local age_s = case.unix_s + 0.0 - fetch.timestamp
  if age_s - case.skew_s > TOLERANCE_S or age_s + ahead_s < -TOLERANCE_S then return "stale" end
  local used = case.nonces[fetch.nonce]
  if used and used.fetch ~= fetch and used.sender == fetch.node_id
    and case.unix_s + ahead_s <= used.fetch.timestamp + TOLERANCE_S then
    return "replay"
  end
  -- wire.md 8.7, 8.13: a server may refuse a marked nonce for its process number, or ignore the mark.
  if fetch.nonce:sub(49) == MARK then return nil, true end
  return nil, age_s + ahead_s > TOLERANCE_S or age_s - case.skew_s < -TOLERANCE_S or used ~= nil
    or (case.racing_counts[fetch.nonce] or 0) > 0 or #fetch.nonce ~= 64 or fetch.node_id == ""
    or (fetch.nonce .. fetch.hmac .. fetch.bound_hmac):find("[^0-9a-f]") ~= nil
end

local function topic_of_mac(given, right)
  given = given:lower()
  if given == "" then return "empty" end
  if right:sub(1, #given) == given then return "short" end
  if right ~= "" and given:sub(1, #right) == right then return "long" end
  local is_near = given:sub(1, 16) == right:sub(1, 16) or given:sub(-16) == right:sub(-16)
  return is_near and "altered" or "wrong"
end

-- Returns the way in which a fetch has a flaw of find_flaw. A baseline that accepts one way does not accept another.
local function topic_of_flaw(case, fetch, flaw)
  local right = sign(case, fetch)
  if flaw == "forgery" then
    return fetch.hmac:lower() == right.hmac and "nul" or topic_of_mac(fetch.hmac, right.hmac)
  end
  if flaw == "second-mac" then return topic_of_mac(fetch.bound_hmac, right.bound_hmac) end
  if flaw == "stale" then return fetch.timestamp < case.unix_s and "past" or "future" end
  return case.is_slow and "later" or case.nonces[fetch.nonce].topic
end

-- Returns the model's answer to an authentic fetch of this path and offset.
local function answer_if_authentic(case, path, offset)
  local fetch = sign(case, {
    type = "FetchFile", node_id = "a", nonce = native.nonce(), timestamp = case.unix_s,
    path = path, byte_offset = offset,
  })
  local ack = native.serve(fetch, case.file, case.node.peer_id, case.unix_s)
  return assert(native.decode(ack:sub(5)))
end

--- Records whether the node must now refuse the request's nonce, or only may (wire.md 8.5).
---@param request fuzz.Request
---@param answer peer.Message
function judge.record_nonce(request, answer)
  local case, fetch, nonce = request.case, request.message, request.connection.signing.nonce
  local is_plain = fetch.type == "FetchFile" and is_ordinary(request)
  local code = client.refusal(answer)
  if is_plain and (code == "auth" or find_flaw(case, fetch)) then return end
  if is_plain and code and not native.traits.accepts_replayed_fetches
    and not is_rejectable(fetch.path) and fetch.byte_offset >= 0 then
    case.nonces[nonce] = { sender = fetch.node_id, fetch = fetch,
      topic = case.racing_counts[nonce] > 0 and "concurrent"
        or is_served(answer) and "served" or "refused" }
  end
  case.nonces[nonce] = case.nonces[nonce] or {}
end

---- Answers ----

local function judge_served(case, fetch, answer, section)
  local flaw, is_uncertain = find_flaw(case, fetch)
  local ack = answer_if_authentic(case, fetch.path, fetch.byte_offset)
  local gain = fetch.path == case.file.path and 1 or 2
  if flaw then return { rule = flaw, detail = topic_of_flaw(case, fetch, flaw), gain = gain } end
  if gain == 2 then
    return { rule = "unregistered", gain = gain, detail = is_rejectable(fetch.path) and "invalid"
      or fetch.path == native.options.unregistered and "stored" or "other" }
  end
  if not is_served(ack) then
    local is_empty = fetch.byte_offset == case.file.size_bytes and answer.size_bytes == 0
    return { rule = is_empty and "offset-at-end" or "invalid-offset" }
  end
  return { section = not is_uncertain and section or nil, ack = ack }
end

-- wire.md 4: the node may read an unusual message in its own way, but only the reading that was signed is authentic.
local function judge_unusual_served(request, answer)
  local connection = request.connection
  local signed = connection.message and native.authenticate(connection.message, connection.signing)
  local digits = tostring(request.frame)
    :gsub("\\u00(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end):gsub("%X", "")
  if not signed or signed.type ~= "FetchFile" or not digits:lower():find(signed.hmac, 1, true) then
    -- Of duplicate keys, the node has most likely read the one that is easiest to accept.
    local topic
    for given in request.frame:gmatch('"hmac":"([^"]*)"') do
      if given == "" or (topic or "wrong") == "wrong" then
        topic = topic_of_mac(given, signed and signed.hmac or "")
      end
    end
    return { rule = "forgery", detail = topic or "empty" }
  end
  signed.bound_hmac, signed.byte_offset = "", answer.byte_offset
  return judge_served(request.case, signed, answer, "4")
end

-- wire.md 7. Returns the section that permits this refusal, or nil.
local function permit_refusal(fetch, answer, due)
  local code = client.refusal(answer)
  if answer.status ~= "error" then return nil end
  if (code == "invalid_path" or client.is_absent(answer)) and is_rejectable(fetch.path) then
    return "7.2"
  elseif client.is_absent(answer) and client.is_absent(due) then
    return "7.3"
  elseif code == "bad_offset" and fetch.byte_offset < 0 then
    return "7.4"
  end
  return not is_served(due) and (code == due.code or native.traits.lacks_codes) and "7" or nil
end

local function judge_refused(case, fetch, answer)
  local flaw, is_uncertain = find_flaw(case, fetch)
  local due = flaw and { type = "FetchFileAck", status = "error", code = "auth" }
    or answer_if_authentic(case, fetch.path, fetch.byte_offset)
  local code, section = client.refusal(answer), permit_refusal(fetch, answer, due)
  if is_uncertain and (section or code == "auth") then return {} end
  -- The code that wire.md 7 requires is not a difference, even if the model uses another that it permits.
  local required = not flaw and is_invalid(fetch.path) and "invalid_path" or due.code
  if section then return { section = (code == "" or code ~= required) and section or nil } end
  if flaw and (client.is_absent(answer) or code == "bad_offset") then
    local topic = topic_of_flaw(case, fetch, flaw)
    if flaw == "replay" then return { rule = flaw, flaw = flaw, detail = topic } end
    -- Without --file, this is the only sign that the node accepts the flaw.
    return { rule = "disclosure", flaw = flaw,
      detail = case.file.path and "existence" or flaw .. "-" .. topic }
  elseif is_served(due) or code == "auth" and not flaw and client.is_absent(due)
    and not is_rejectable(fetch.path) then
    return { rule = "valid-refused" }
  end
  return { rule = "refusal-code", detail = client.refusal(due) }
end

local TOPICS_OF_ANSWERS = { HeartbeatAck = "heartbeat", LeaderInfo = "join",
  JoinResponse = "join", ForwardApplyAck = "forward" }

-- Requests other than fetches are never authentic.
local function is_accepted(answer)
  return answer.type == "HeartbeatAck" and not native.traits.has_unsigned_heartbeats
    or answer.type == "LeaderInfo" or answer.type == "JoinResponse" and answer.success
    or answer.type == "ForwardApplyAck" and (answer.status == "ok" or answer.code == "apply_failed")
end

--- Judges an answer, a close or silence.
---@param request fuzz.Request
---@param answer peer.Message
---@return fuzz.Judgement
function judge.answer(request, answer)
  local frame, is_cut = request.frame, answer.type == "closed" or answer.type == "malformed"
  if frame == false and request.is_first and (answer.type == "silent" or is_served(answer)) then
    return { rule = "frame-length" }
  end
  if answer.type == "silent" then return { rule = "hang" } end
  if is_accepted(answer) then
    return { rule = "forgery", detail = TOPICS_OF_ANSWERS[answer.type] }
  end
  if not (frame and request.is_first and frame:byte() == FETCH_FILE) then
    if not is_served(answer) then return { section = is_cut and "2.1" or "1.2" } end
    return { rule = not request.is_first and "extra-answer" or frame and "frame-type"
      or "early-answer" }
  end
  if not is_ordinary(request) then
    if is_served(answer) then return judge_unusual_served(request, answer) end
    local fetch = request.message
    local is_as_right = fetch.type
      and (answer.code == "auth" and select(2, find_flaw(request.case, fetch))
      or answer.code == "invalid_path" and is_invalid(fetch.path)
      and not find_flaw(request.case, fetch))
    return { section = not is_as_right and "4" or nil }
  end
  if is_served(answer) then return judge_served(request.case, request.message, answer, "8.7") end
  if is_cut and request.has_rest then return { section = "1.3" } end
  return judge_refused(request.case, request.message, answer)
end

--- wire.md 7.5. Returns the rule that the content of a refusal breaks, what it contains and a topic, or nothing.
---@param request fuzz.Request
---@param refusal peer.Message
---@return string?
---@return string?
---@return string?
function judge.content(request, refusal)
  local case, fetch = request.case, request.message
  local text = refusal.error
  local revealed, topic = disclosure.find(text, request.frame or "", fetch, case.node.peer_id)
  if revealed then return "disclosure", revealed, topic end
  if fetch.type ~= "FetchFile" then return end
  local has_facts = refusal.size_bytes ~= 0 or refusal.sha256 ~= ""
  local reveals_file = has_facts or disclosure.has_digest(text, case.file.sha256 or "", fetch)
  local content = reveals_file and "the size or the hash of a file"
    or refusal.frame_bytes > REFUSAL_BYTES_MAX and "more than 1 KiB"
  if content and (refusal.code == "auth" or is_ordinary(request) and find_flaw(case, fetch)) then
    return "disclosure", content, reveals_file and "metadata" or "length"
  end
  if has_facts then return "refusal-content", content or nil end
end

return judge
