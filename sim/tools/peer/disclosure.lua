-- Finds what the text of a refusal must not reveal (wire.md 7.5). A text may quote the request.
local native = require("sim.tools.peer.native")
local disclosure = {}

local DIGEST_START = ("%x"):rep(16)

--- Returns true if the text has the start of the digest, and the fetch does not.
---@param text string
---@param digest string
---@param fetch peer.Message
---@return boolean
function disclosure.has_digest(text, digest, fetch)
  local start = digest:sub(1, 16)
  return start ~= "" and text:lower():find(start, 1, true) ~= nil
    and not (fetch.hmac .. fetch.bound_hmac):lower():find(start, 1, true)
end

--- Returns a phrase and a topic if the text has the secret or a correct MAC.
---@param text string
---@param sent string the bytes of the request
---@param request peer.Message
---@param addressee string
---@return string?
---@return string?
function disclosure.find(text, sent, request, addressee)
  if native.has_secret(text) and not native.has_secret(sent) then return "the secret", "secret" end
  if request.type ~= "FetchFile" or not text:find(DIGEST_START) then return end
  local right = native.authenticate(request,
    { nonce = request.nonce, unix_s = request.timestamp, addressee = addressee })
  if disclosure.has_digest(text, right.hmac, request)
    or disclosure.has_digest(text, right.bound_hmac, request) then
    return "the correct MAC", "mac"
  end
end

return disclosure
