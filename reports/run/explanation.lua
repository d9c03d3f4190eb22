-- The page that `replisim explain` writes: the cause of a failure as text, next to a space-time diagram.
local html = require "reports.run.html"
local markup = require "sim.base.lua.markup"

local explanation = {}

-- In a narrow window the text moves below the picture.
local STYLE = "<style>main{max-width:none}\z
  .beside{display:flex;flex-wrap:wrap;gap:1rem;align-items:flex-start}\z
  .beside>section{margin:0}.picture{width:min-content;max-width:100%}.told{flex:1 1 24rem}\z
  .told pre{border:0;padding:0;background:none}\z
  @media print{.beside{display:block}.picture{width:auto}}</style>\n"

---@class explanation.Parts
---@field template string the text of reports/page.html.in
---@field title string
---@field verdict string
---@field reason string
---@field remarks remarks.Remarks
---@field rows html.Row[]
---@field text string
---@field picture string HTML, which is not escaped; empty if there is no picture

---@param parts explanation.Parts
---@return string
function explanation.page(parts)
  local page = html.page()
  page:put("%s", markup.raw(STYLE))
  page:header(parts, parts.rows)
  page:put('<div class="beside">\n')
  if parts.picture ~= "" then
    page:put('<section class="picture">\n%s</section>\n', markup.raw(parts.picture))
  end
  page:put('<section class="told"><pre>%s</pre></section>\n</div>\n', parts.text)
  return page:document(parts.template, parts.title)
end

return explanation
