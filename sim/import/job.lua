-- The state of one import: its options, and the notes that it prints along with the scenario.
local list = require "sim.import.list"
local native = require "sim.import.native"

local NOTE_COLUMNS = 110
local SUBJECTS_SHOWN_MAX = 4

---@class import.Place
---@field file string
---@field line integer? nil or 0 stands for the whole file

---@class import.Options The C type struct import_options describes most fields.
---@field files string[] the names of the manifests, or of the events and then the pods
---@field selections string[]
---@field roles string[]
---@field replicas string[]
---@field namespace string?
---@field container string?
---@field release string?
---@field volume "keep"|"lost"|nil
---@field is_verbose boolean
---@field since_s integer 0 if the option is not given
---@field until_s integer 0 if the option is not given

---@alias import.Section
---| "severe"    # a warning that comes first, because the deployment would not work as it is simulated
---| "warning"   # a whole sentence, which also appears in the verdict of each run
---| "simulated"
---| "assumed"
---| "ignored"
---| "unknown"   # an event with an unknown reason
---| "detail"    # something ignored that cannot change the verdict

local SECTIONS = {
  { "severe", "Warnings" },
  { "warning", "Warnings" },
  { "simulated", "Simulated" },
  { "assumed", "Assumed" },
  { "ignored", "Ignored" },
  { "unknown", "Events that replisim does not know, and does not replay" },
  { "detail", "Ignored, without effect on the verdict" },
}

---@class import.Note
---@field text string
---@field subjects string[]

---@class import.Job
---@field options import.Options
---@field notes table<import.Section, import.Note[]> each list also maps a text to its note
---@field sources table<string, table> maps "KIND/NAME" to an ordered map from namespace to import.Source
---@field used_sources table<string, true> has each "KIND/NAME" that a container refers to
local Job = {}
Job.__index = Job

---@param options import.Options
---@return import.Job
function Job.new(options)
  local notes = {}
  for _, section in ipairs(SECTIONS) do notes[section[1]] = {} end
  return setmetatable({ options = options, notes = notes, sources = {}, used_sources = {} }, Job)
end

--- Ends the import with the error "FILE:LINE: message".
---@param place import.Place
---@param format string
---@param ... any
function Job.fail(place, format, ...)
  native.fail(place, format:format(...))
end

--- Returns "1 pod" or "2 pods".
function Job.plural(count, noun)
  return ("%d %s%s"):format(count, noun, count == 1 and "" or "s")
end

local function add_note(notes, text)
  notes[text] = { text = text, subjects = {} }
  list.add(notes, notes[text])
  return notes[text]
end

--- Adds a line to a section. A warning appears only once. Untrusted texts must have been escaped.
---@param section import.Section
---@param format string
---@param ... any
function Job:note(section, format, ...)
  local notes, text = self.notes[section], format:format(...)
  local is_warning = section == "severe" or section == "warning"
  if not (is_warning and notes[text]) then add_note(notes, text) end
end

--- Adds "SUBJECT: TEXT" to a section. Subjects with the same text share one line.
---@param section import.Section
---@param subject string
---@param text string
function Job:note_about(section, subject, text)
  local notes = self.notes[section]
  local subjects = (notes[text] or add_note(notes, text)).subjects
  if subjects[#subjects] ~= subject then list.add(subjects, subject) end
end

---@param section import.Section
---@return string[]
function Job:lines(section)
  return list.map(self.notes[section], function(note)
    if #note.subjects == 0 then return note.text end
    return list.join(note.subjects, SUBJECTS_SHOWN_MAX) .. ": " .. note.text
  end)
end

-- Appends a note as indented lines, which break at spaces. A note that begins with two spaces is indented further.
local function wrap(out, margin, text)
  local own_indent = text:match("^  ") or ""
  local indent, at = "  " .. own_indent, #own_indent + 1
  local function word_end(from) return text:find(" ", from, true) or #text + 1 end
  while at <= #text do
    local stop = word_end(at)
    while stop <= #text and word_end(stop + 1) - at <= NOTE_COLUMNS - #indent do
      stop = word_end(stop + 1)
    end
    list.add(out, margin .. indent .. text:sub(at, stop - 1) .. "\n")
    indent, at = "      " .. own_indent, stop + 1
  end
end

local function render(job, margin, first_section)
  local out, last_title = {}, nil
  for index = first_section, #SECTIONS - (job.options.is_verbose and 0 or 1) do
    local section, title = table.unpack(SECTIONS[index])
    for _, line in ipairs(job:lines(section)) do
      if title ~= last_title then
        list.add(out, ("%s\n%s%s:\n"):format(margin:sub(1, 2), margin, title))
      end
      last_title = title
      wrap(out, margin, line)
    end
  end
  return table.concat(out)
end

--- Returns all notes, for the summary.
function Job:notes_text()
  local hides_details = not self.options.is_verbose and #self.notes.detail > 0
  return render(self, "", 1) ..
    (hides_details and "\n--verbose also lists what has no effect on the verdict.\n" or "")
end

--- Returns the notes without the warnings, as a comment for the scenario.
function Job:notes_comment()
  return render(self, "-- ", 3)
end

return Job
