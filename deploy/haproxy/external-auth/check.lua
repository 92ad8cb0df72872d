-- The action lua.external-auth asks an authentication service about a request, through the frontend external-auth.
-- It decides nothing: it sets variables, and the backend's rules refuse the request unless txn.auth_status is a 2xx.
-- An aborted request never returns here, so nothing may depend on the end of a check.

local MAX_COOKIES = 8
local MAX_IDLE_SOCKETS = 256
local MAX_ADDRESSES = 4096
local MAX_RESPONSES = 4 -- including interim ones
local MAX_BODY_BYTES = 16384
local ADDRESS_SECONDS = 10
local STALE_ADDRESS_SECONDS = 30

local find, lower, match, sub = string.find, string.lower, string.match, string.sub

-- Each thread has its own copy of these.
local parsed_options, idle = {}, {}
local addresses, address_count = {}, 0

local function now()
  local time = core.now()
  return time.sec + time.usec / 1e6
end

local function indexes_of(list)
  local indexes, count = {}, 0
  for name in string.gmatch(list or '', '[^,]+') do
    count = count + 1
    indexes[name] = count
  end
  return indexes
end

local function parse_options(text)
  local options = {}
  for key, value in string.gmatch(text, '(%w+)=([^;]*)') do options[key] = value end
  options.timeout = tonumber(options.timeout)
  options.route = '|' .. options.timeout * 1000 .. '|' .. options.port .. '|'
  options.copy = indexes_of(options.copy)
  options.only = options.only and indexes_of(options.only)
  options.except = indexes_of(options.except)
  parsed_options[text] = options
  return options
end

-- The client's headers that the service gets, with the empty line after them. HAProxy writes names in lower case.
local function client_headers(block, options)
  local only, except = options.only, options.except
  local kept, from, at = '', 1, 1
  while true do
    local colon = find(block, ':', at, true)
    if not colon then return kept .. sub(block, from) end
    local name, next_line = sub(block, at, colon - 1), find(block, '\n', colon, true) + 1
    if except[name] or (only and not only[name]) then
      if from < at then kept = kept .. sub(block, from, at - 1) end
      from = next_line
    end
    at = next_line
  end
end

-- Reads a small body to its end, and tells whether the connection can be used again.
local function skip_body(socket, length, is_chunked)
  if not is_chunked then
    return length == 0 or (length ~= nil and length <= MAX_BODY_BYTES and socket:receive(length) ~= nil)
  end
  local total = 0
  while true do
    local size = tonumber(socket:receive('*l') or '', 16)
    if size == 0 then return socket:receive('*l') == '' end
    total = total + (size or math.huge)
    if total > MAX_BODY_BYTES or not socket:receive(size + 2) then return false end
  end
end

-- Returns the response, and whether the connection can be used again. HAProxy has validated its syntax.
local function read_response(socket, status_line, method, wanted)
  local status, length, is_chunked, closes
  local responses, headers, cookies, challenge = 0, {}, nil, nil
  repeat
    status = tonumber(sub(responses == 0 and status_line or socket:receive('*l') or '', 10, 12))
    responses = responses + 1
    -- After a 101, this connection would be a tunnel to one tenant's service.
    if not status or status == 101 or responses > MAX_RESPONSES then return nil end
    while true do
      local line = socket:receive('*l')
      if not line then return nil end
      if line == '' then break end
      local colon = find(line, ':', 1, true)
      local name = sub(line, 1, colon - 1)
      if status >= 200 then
        local value = sub(line, colon + 2)
        if wanted[name] and value ~= '' then headers[name] = headers[name] and headers[name] .. ', ' .. value or value end
        if name == 'content-length' then length = tonumber(value)
        elseif name == 'transfer-encoding' then is_chunked, closes = true, closes or value ~= 'chunked'
        elseif name == 'connection' then closes = closes or lower(value) == 'close'
        elseif name == 'www-authenticate' then challenge = challenge and challenge .. ', ' .. value or value
        elseif name == 'set-cookie' then
          cookies = cookies or {}
          cookies[#cookies + 1] = value
        end
      end
    end
  until status >= 200
  local has_body = method ~= 'HEAD' and status ~= 204 and status ~= 304
  local is_reusable = not closes and (not has_body or skip_body(socket, length, is_chunked))
  return { status = status, headers = headers, cookies = cookies, challenge = challenge }, is_reusable
end

local function take_idle(time)
  while #idle > 0 do
    local connection = table.remove(idle)
    if time < connection.usable_until then return connection end
    connection.socket:close()
  end
end

-- Sends a request to the internal frontend. Returns nil if there is no answer in time.
local function exchange(frontend, request, method, wanted, timeout, started)
  local connection = take_idle(started)
  while true do
    local is_new = connection == nil
    connection = connection or { socket = core.tcp() }
    local socket = connection.socket
    if connection.timeout ~= timeout then socket:settimeout(timeout) end
    connection.timeout = timeout
    local status_line = (not is_new or socket:connect(frontend)) and socket:send(request) and socket:receive('*l')
    local response, is_reusable
    if status_line then response, is_reusable = read_response(socket, status_line, method, wanted) end
    if is_reusable and #idle < MAX_IDLE_SOCKETS then
      -- The socket's timeout can also run while it is idle.
      connection.usable_until = started + timeout / 2
      idle[#idle + 1] = connection
    else
      socket:close()
    end
    -- An idle connection can have been closed by a reload.
    if status_line or is_new or now() - started > timeout / 2 then return response end
    connection = nil
  end
end

local ADDRESS_HEADER = { ['x-address'] = 1 }

-- The cache entry with the address of a host. Only addresses that the internal frontend allows get into the cache.
local function resolve(frontend, options, host, tenant, time)
  local key = options.trusted and 'trusted ' .. host or host
  local entry = addresses[key]
  if entry and time > entry.stale_at then entry = nil end
  if entry and time < entry.refresh_at then return entry end
  -- Other requests keep using the entry meanwhile.
  if entry then entry.refresh_at = time + 1 end

  local literal = match(host, '^[%d.]+$') or match(host, '^%x*:[%x:]*$') or ''
  local check = 'external-auth-resolve|' .. tenant .. (options.trusted and '|trusted|0|' or '|tenant|0|') .. literal
  local name = literal == '' and host or 'address'
  local request = 'HEAD / HTTP/1.1\r\nhost:' .. name .. '\r\nx-rendergate-check:' .. check .. '\r\n\r\n'
  local response = exchange(frontend, request, 'HEAD', ADDRESS_HEADER, options.timeout, time)
  local address = response and response.status == 200 and response.headers['x-address']
  if not address then return entry end

  if not addresses[key] then address_count = address_count + 1 end
  if address_count > MAX_ADDRESSES then addresses, address_count = {}, 1 end
  addresses[key] = { address = address, refresh_at = time + ADDRESS_SECONDS, stale_at = time + STALE_ADDRESS_SECONDS }
  return addresses[key]
end

core.register_action('external-auth', { 'http-req' }, function(txn, frontend, text)
  local options = parsed_options[text] or parse_options(text)
  local host = options.host or match(txn:get_var('txn.host') or '', '^[%w.-]+$')
  local head, block = txn:get_var('req.auth_head'), txn.f:req_hdrs()
  -- HAProxy cuts off a head that does not fit in a buffer.
  local head_end = head and find(head, '\r\n\r\n', 1, true)
  if not (host and head_end and block) then return end

  local time, tenant = now(), sub(head, head_end + 4) .. '/' .. host
  local entry = resolve(frontend, options, host, tenant, time)
  if not entry then return end
  local request = sub(head, 1, head_end + 1) .. 'x-rendergate-check:' .. options.backend .. '|' .. tenant
    .. options.route .. entry.address .. '\r\n' .. client_headers(block, options)
  local response = exchange(frontend, request, options.method, options.copy, options.timeout, time)
  -- The name may have another address that works.
  if not response or response.status == 503 then entry.refresh_at = math.min(entry.refresh_at, time + 1) end
  if not response then return end

  for name, value in pairs(response.headers) do txn:set_var('req.auth_header_' .. options.copy[name], value) end
  if response.cookies then
    for i = 1, math.min(#response.cookies, MAX_COOKIES) do txn:set_var('txn.auth_cookie_' .. i, response.cookies[i]) end
  end
  if response.status == 401 and response.challenge then txn:set_var('txn.auth_challenge', response.challenge) end
  txn:set_var('txn.auth_status', response.status)
end, 2)
