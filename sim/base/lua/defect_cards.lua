-- Builds the card of each of Arc's defects from protocol/release_defects.c and defect_texts.lua.
local releases = require "sim.base.lua.releases"
local TEXTS = require "sim.base.lua.defect_texts"
local defect_cards = {}

---@class defect_cards.Card: releases.Defect, defect_texts.Row
---@field cause string `text` as a sentence
---@field since string the first version with the defect
---@field since_preview? string if that version is known only as a preview, the commit that its model follows

--- Returns the card of a defect. Raises an error if there is none.
---@param name string
---@return defect_cards.Card
function defect_cards.get(name)
  for _, release in pairs(releases.by_name) do
    for _, version in ipairs(releases.history(release.name) or {}) do
      for _, defect in ipairs(releases.defects(version.name)) do
        if defect.name == name and TEXTS[name] then
          local card = defect --[[@as defect_cards.Card]]
          card.cause = card.text:gsub("^%l", string.upper) .. "."
          card.since, card.since_preview = version.name, release.preview_commit
          for key, text in pairs(TEXTS[name]) do card[key] = text end
          return card
        end
      end
    end
  end
  error("there is no card for the defect " .. name)
end

--- Returns "Since 26.05.1; fixed in 26.09.3."
---@param card defect_cards.Card
---@return string
function defect_cards.releases(card)
  local function version(number, commit) return (commit and "the preview of " or "") .. number end
  return ("Since %s; %s."):format(version(card.since, card.since_preview), card.fixed_in
    and "fixed in " .. version(card.fixed_in, card.fixed_in_preview) or "no fix is known")
end

--- Returns the rows of a card in plain text. A row with `is_default` only says that nothing is known.
---@param name string
---@return { label: string, text: string, is_default?: boolean }[]
function defect_cards.rows(name)
  local card = defect_cards.get(name)
  local stops = releases.find_full_stop(card.since, card.fixed_in)
  local advice = stops and (" To upgrade from a version before %s, stop all pods first.")
    :format(stops[#stops])
  return {
    { label = "harm", text = card.harm },
    { label = "cause", text = card.cause },
    { label = "releases", text = defect_cards.releases(card) .. (advice or "") },
    { label = "meanwhile", text = card.meanwhile },
    { label = "in production", text = card.signs },
    { label = "evidence", is_default = not card.run, text = card.run
      and ("Run with Arc's cluster packages at commit 6de7a98, just before 26.09.1: %s. Other \z
        versions were only read."):format(card.run)
      or "Read in Arc's source. No run of Arc's code is on record for it." },
    { label = "source", text = card.source },
    { label = "Arc's notes", text = card.notes and "Arc describes it in " .. card.notes .. "."
      or "No description was found, but Arc's notes were read only in part." },
  }
end

return defect_cards
