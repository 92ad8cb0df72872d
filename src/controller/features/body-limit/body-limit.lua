-- The filter lua.body-limit counts a request body while HAProxy forwards it, if a rule has set txn.body_limit. It ends the
-- request before the part that exceeds the limit is sent, so the server never sees the end of such a body.

local TOO_LARGE = {
  status = 413,
  headers = { ['content-type'] = { 'text/html' }, ['cache-control'] = { 'no-cache' } },
  body = '<html><body><h1>413 Payload Too Large</h1>\n'
    .. 'The request entity exceeds the maximum allowed.\n</body></html>\n',
}

local BodyLimit = { id = 'body-limit', flags = filter.FLT_CFG_FL_HTX }
BodyLimit.__index = BodyLimit

function BodyLimit.new()
  return setmetatable({}, BodyLimit)
end

function BodyLimit:http_headers(txn, message)
  if message:is_resp() then return self:on_response(txn, message) end
  local limit = txn:get_var('txn.body_limit')
  -- Most requests without a length have no body.
  if not limit or (message:eom() and (txn.f:req_body_len() or 0) <= limit) then return end
  self.left = limit
  filter.register_data_filter(self, message.channel)
end

function BodyLimit:on_response(txn, message)
  if not self.left then return end
  self.is_answered = true
  if txn.f:status() == 101 then
    -- A tunnel has no limit. With a data filter, it would not get its own timeout either.
    filter.unregister_data_filter(self, txn.req)
  else
    -- While only the request has a data filter, HAProxy 3.4 holds back the parts of the response, as of a gRPC stream.
    filter.register_data_filter(self, message.channel)
  end
end

function BodyLimit:http_payload(_, message)
  if message:is_resp() or not self.left then return end
  local length = message:input()
  -- That length includes the trailers. The exact one needs a copy.
  if length > self.left then length = #(message:body() or '') end
  self.left = self.left - length
  -- HAProxy takes a negative result of this function, and so txn:done(), for "forward everything". If the message has
  -- ended, it calls http_end before it sends anything.
  if self.left < 0 then message:set_eom() end
end

function BodyLimit:http_end(txn, message)
  if message:is_resp() or not self.left then return end
  if self.left >= 0 then
    self.left = nil
    return
  end
  txn:set_var('txn.rendergate_reason', 'body-limit')
  -- A response that has begun can only be cut off.
  txn:done(not self.is_answered and TOO_LARGE or nil)
end

core.register_filter('body-limit', BodyLimit, function(settings) return settings end)
