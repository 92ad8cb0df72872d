-- The action lua.jwt checks the claims of the token in req.jwt, whose signature HAProxy has verified. See backend-jwt.eta.
-- It sets txn.jwt to "valid", to "forbidden", or to why the token is invalid. HAProxy's json_query cannot do this: it
-- accepts damaged JSON, cannot tell a list from a string, and does not know every escape.

local byte, find, match, sub = string.byte, string.find, string.match, string.sub

-- A strict parser. A string is a Lua string. Other values are { fields = }, { items = }, or { literal = } with their text.

local MAX_DEPTH = 32
local NULL = {}
local LITERALS = { ['true'] = { literal = 'true' }, ['false'] = { literal = 'false' }, null = NULL }
local ESCAPES = { b = '\b', f = '\f', n = '\n', r = '\r', t = '\t', ['"'] = '"', ['/'] = '/', ['\\'] = '\\' }
local SPACE, QUOTE, COMMA, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT = byte(' ",[]{}', 1, -1)

-- Each of these functions returns a value and the position after it, or raises an error.

local function parse_escape(json, at)
  local simple = ESCAPES[sub(json, at, at)]
  if simple then return simple, at + 1 end
  local code = tonumber(assert(match(json, '^u(%x%x%x%x)', at)), 16)
  if code < 0xD800 or code > 0xDFFF then return utf8.char(code), at + 5 end
  local low = tonumber(assert(match(json, '^\\u([dD][c-fC-F]%x%x)', at + 5)), 16)
  assert(code < 0xDC00)
  return utf8.char(0x10000 + (code - 0xD800) * 0x400 + low - 0xDC00), at + 11
end

-- `at` is the position after the opening quote.
local function parse_string(json, at)
  local parts
  while true do
    local plain, stop, after = match(json, '^([^"\\\0-\31]*)(["\\])()', at)
    if assert(stop) == '"' then return parts and table.concat(parts) .. plain or plain, after end
    parts = parts or {}
    parts[#parts + 1] = plain
    parts[#parts + 1], at = parse_escape(json, after)
  end
end

local function parse_literal(json, at)
  local text, after = match(json, '^([%w.+-]+)()', at)
  if LITERALS[assert(text)] then return LITERALS[text], after end
  local rest = assert(match(text, '^-?[1-9]%d*(.*)') or match(text, '^-?0(.*)'))
  rest = match(rest, '^%.%d+(.*)') or rest
  assert(rest == '' or find(rest, '^[eE][+-]?%d+$'))
  return { literal = text, number = tonumber(text) }, after
end

local function next_byte(json, at)
  local first = byte(json, at)
  if not first or first > SPACE then return first, at + 1 end
  local position = match(json, '^[ \t\r\n]*()', at)
  return byte(json, position), position + 1
end

local parse_value

-- These two also return the byte after the entry, and the position after that.

local function parse_item(json, at, depth)
  local value, after = parse_value(json, at, depth)
  return value, next_byte(json, after)
end

local function parse_field(json, at, depth)
  -- The classes have printable ASCII without quotes and backslashes.
  -- One search reads the name and a plain string, which is what most fields have.
  local name, text, separator, after = match(json, '^"([]-~#-[]*)":"([]-~#-[ ]*)"([,}])()', at)
  if name then return name, text, byte(separator), after end
  name, after = match(json, '^"([]-~#-[]*)":()', at)
  if not name then
    name, after = parse_string(json, assert(match(json, '^[ \t\r\n]*"()', at)))
    after = assert(match(json, '^[ \t\r\n]*:()', after))
  end
  return name, parse_item(json, after, depth)
end

function parse_value(json, at, depth)
  local first, after = next_byte(json, at)
  if first == QUOTE then return parse_string(json, after) end
  if first ~= OPEN_LIST and first ~= OPEN_OBJECT then return parse_literal(json, after - 1) end
  assert(depth < MAX_DEPTH)
  local is_list = first == OPEN_LIST
  local entries, close = {}, is_list and CLOSE_LIST or CLOSE_OBJECT
  local value = is_list and { items = entries } or { fields = entries }
  local separator, after_empty = next_byte(json, after)
  if separator == close then return value, after_empty end
  repeat
    if is_list then
      entries[#entries + 1], separator, after = parse_item(json, after, depth + 1)
    else
      local name, field
      name, field, separator, after = parse_field(json, after, depth + 1)
      -- Parsers differ in which of two equal names they take.
      assert(entries[name] == nil)
      entries[name] = field
    end
  until separator ~= COMMA
  assert(separator == close)
  return value, after
end

-- The fields of a JSON object, or nil for any other text.
local function parse_object(json)
  if not json or not utf8.len(json) then return nil end
  local is_parsed, value, after = pcall(parse_value, json, 1, 0)
  return is_parsed and not next_byte(json, after) and type(value) == 'table' and value.fields or nil
end

-- Claims

local function text_of(value)
  return type(value) == 'string' and value or value and value.literal
end

-- A number that overflows, such as 1e999, is no time.
local function number_of(value)
  local number = type(value) == 'table' and value.number
  return number and math.abs(number) < math.huge and number or nil
end

local function items_of(value)
  return type(value) == 'table' and value.items or { value }
end

-- The value at the path parts[from], parts[from + 1] and so on. A name can span several parts; the shortest is tried first.
local function value_at(parent, parts, from)
  if from > #parts then return parent end
  local fields = type(parent) == 'table' and parent.fields
  if not fields then return nil end
  for to = from, #parts do
    local value = value_at(fields[table.concat(parts, '.', from, to)], parts, to + 1)
    if value ~= nil then return value end
  end
  return nil
end

-- The claim with this whole name, or else the one at this path of names.
local function claim_of(claims, name)
  local value = claims[name]
  if value == nil then
    local parts = {}
    for part in name:gmatch('[^.]+') do parts[#parts + 1] = part end
    value = value_at({ fields = claims }, parts, 1)
  end
  return value ~= NULL and value or nil
end

local function is_allowed(text, allowed)
  if allowed.values[text] then return true end
  for _, prefix in ipairs(allowed.prefixes) do
    if sub(text, 1, #prefix) == prefix then return true end
  end
  return false
end

local function has_any(value, allowed)
  for _, item in ipairs(items_of(value)) do
    local text = text_of(item)
    if text and is_allowed(text, allowed) then return true end
  end
  return false
end

local function has_audience(claims, audiences)
  for _, item in ipairs(items_of(claim_of(claims, audiences.claim))) do
    if audiences.values[item] then return true end
  end
  return false
end

local function has_scopes(claims, required)
  if next(required) == nil then return true end
  local value, granted = claims.scope or claims.scp, {}
  if type(value) == 'string' then
    for scope in value:gmatch('[^ ]+') do granted[scope] = true end
  else
    for _, scope in ipairs(items_of(value)) do granted[scope] = true end
  end
  for scope in pairs(required) do
    if not granted[scope] then return false end
  end
  return true
end

-- Leaves out the test of the time.
local function verdict_of(claims, policy)
  if claims.iss ~= policy.issuer then return 'wrong issuer' end
  if not has_audience(claims, policy.audiences) then return 'wrong audience' end
  if not number_of(claims.exp) then return 'no expiry time' end
  if (claims.nbf and not number_of(claims.nbf)) or (claims.iat and not number_of(claims.iat)) then return 'invalid time' end
  if not has_scopes(claims, policy.scopes) then return 'forbidden' end
  for _, required in ipairs(policy.claims) do
    local value = claim_of(claims, required.name)
    if value == nil or (required.values and not has_any(value, required.values)) then return 'forbidden' end
  end
  return 'valid'
end

-- Headers

local function escape(character)
  return string.format('\\u%04x', byte(character))
end

-- Text that a header would change, or that could be taken for more than one item, becomes a JSON string.
local function header_text(text, is_item)
  local is_plain = text ~= '' and not find(text, '^[ "]') and not find(text, ' $') and not find(text, '[\0-\31\127]')
  if is_plain and not (is_item and find(text, ',', 1, true)) then return text end
  return '"' .. text:gsub('[\0-\31\127",\\]', escape) .. '"'
end

local function header_value(value)
  local text = text_of(value)
  if text then return header_text(text, false) end
  local texts = {}
  for _, item in ipairs(value and value.items or {}) do
    texts[#texts + 1] = text_of(item) and header_text(text_of(item), true) or nil
  end
  return #texts > 0 and table.concat(texts, ',') or nil
end

-- The argument of the action

local function set_of(list)
  local set = {}
  for _, item in ipairs(list.items) do set[item] = true end
  return set
end

local function read_policy(json)
  local given = parse_object(json)
  local policy = {
    issuer = given.issuer,
    audiences = { claim = given.audienceClaim, values = set_of(given.audiences) },
    scopes = set_of(given.scopes),
    expiry_tolerance = given.toleranceSeconds.fields.exp.number,
    start_tolerance = given.toleranceSeconds.fields.nbf.number,
    claims = {},
    variables = given.variables.fields,
  }
  for index, claim in ipairs(given.claims.items) do
    local allowed = claim.fields.allowed and claim.fields.allowed.fields
    local values = allowed and { values = set_of(allowed.values), prefixes = allowed.prefixes.items }
    policy.claims[index] = { name = claim.fields.name, values = values }
  end
  return policy
end

-- The actions

-- Nobody has signed the header yet, so this bounds the work that any client can cause.
local MAX_ESCAPED_HEADER_BYTES = 2048

-- Runs before the choice of a key, for a header with a backslash. jwt_header_query does not know every escape.
core.register_action('jwt_escaped_header', { 'http-req' }, function(txn)
  local json = txn:get_var('req.jwt_jose')
  local header = #json <= MAX_ESCAPED_HEADER_BYTES and parse_object(json) or {}
  if type(header.alg) == 'string' then txn:set_var('req.jwt_alg', header.alg) end
  if type(header.kid) == 'string' then txn:set_var('req.jwt_kid', header.kid) end
end)

-- HAProxy has chosen the key by its own reading of the header. No extension is supported, so none may be critical.
local function is_valid_header(txn, header)
  if not header or header.crit ~= nil then return false end
  if header.alg ~= txn:get_var('req.jwt_alg') or header.kid ~= txn:get_var('req.jwt_kid') then return false end
  -- HAProxy compares a text only up to a zero byte.
  return not find(header.alg .. (header.kid or ''), '\0', 1, true)
end

-- Everything about a token that does not depend on the time.
local function outcome_of(txn, policy)
  local header, claims = parse_object(txn:get_var('req.jwt_jose')), parse_object(txn:get_var('req.jwt_claims'))
  if not claims or not is_valid_header(txn, header) then return { verdict = 'malformed token', variables = {} } end
  local verdict, variables = verdict_of(claims, policy), {}
  for variable, name in pairs(verdict == 'valid' and policy.variables or {}) do
    variables[variable] = header_value(claim_of(claims, name))
  end
  return { verdict = verdict, variables = variables, expiry = number_of(claims.exp), start = number_of(claims.nbf) }
end

-- A client repeats its token, and parsing costs as much as the signature. Each thread has its own cache.
local MAX_CACHED_BYTES = 2 * 1024 * 1024
local ENTRY_BYTES = 200
local policies, outcomes, cached_bytes = {}, {}, 0

local function cached_outcome_of(txn, policy)
  local token = txn:get_var('req.jwt')
  local known = (outcomes[policy] or {})[token]
  if known then return known end
  local outcome = outcome_of(txn, policy)
  local bytes = ENTRY_BYTES + #token
  for _, value in pairs(outcome.variables) do bytes = bytes + ENTRY_BYTES + #value end
  if cached_bytes + bytes > MAX_CACHED_BYTES then outcomes, cached_bytes = {}, 0 end
  -- HAProxy can run another request's script between any two lines, and that can empty the cache.
  local of_policy = outcomes[policy] or {}
  of_policy[token] = outcome
  outcomes[policy], cached_bytes = of_policy, cached_bytes + bytes
  return outcome
end

local function verdict_at(now, outcome, tolerance, start_tolerance)
  if outcome.expiry and outcome.expiry <= now - tolerance then return 'expired' end
  if outcome.start and outcome.start > now + start_tolerance then return 'not valid yet' end
  return outcome.verdict
end

-- Issuers can share keys, and a request can have several tokens. The client learns of the attempt that got furthest.
local function better_verdict(verdict, earlier)
  local keeps_earlier = earlier == 'forbidden' or (earlier and verdict == 'wrong issuer')
  return keeps_earlier and earlier or verdict
end

core.register_action('jwt', { 'http-req' }, function(txn, json)
  local policy = policies[json] or read_policy(json)
  policies[json] = policy
  local outcome = cached_outcome_of(txn, policy)
  local verdict = verdict_at(os.time(), outcome, policy.expiry_tolerance, policy.start_tolerance)
  if verdict == 'valid' then
    for name, value in pairs(outcome.variables) do txn:set_var(name, value) end
  else
    verdict = better_verdict(verdict, txn:get_var('txn.jwt'))
  end
  txn:set_var('txn.jwt', verdict)
end, 1)
