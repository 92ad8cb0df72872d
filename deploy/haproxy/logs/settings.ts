import { type ExtraContext, invalidSetting } from '../common/settings.js';

interface LogSettings {
  isJson: boolean;
  requestId: { header: string; inResponse: boolean } | undefined;
}

/** These frame or route a message, or hold credentials, which the log would show as the ID. */
const RESERVED_HEADER =
  /^(host|te|upgrade|connection|keep-alive|expect|trailer|transfer-encoding|forwarded|x-real-ip|traceparent|(set-)?cookie|(proxy-)?authorization|(content|x-forwarded|x-rendergate|ssl-client)-.*)$/i;

/** Validates the settings and fills in defaults. */
export function logSettings({ jsonAccessLog = false, requestId = {} }: ExtraContext): LogSettings {
  if (typeof jsonAccessLog !== 'boolean') throw invalidSetting('jsonAccessLog', jsonAccessLog, 'set true or false');
  const { enabled = false, header = 'X-Request-ID', inResponse = false, ...unknown } = requestId ?? {};
  if (typeof requestId !== 'object' || Object.keys(unknown).length > 0) {
    throw invalidSetting('requestId', requestId, 'give a mapping with the keys enabled, header and inResponse');
  }
  for (const [key, value] of Object.entries({ enabled, inResponse })) {
    if (typeof value !== 'boolean') throw invalidSetting(`requestId.${key}`, value, 'set true or false');
  }
  if (typeof header !== 'string' || !/^[A-Za-z][A-Za-z0-9-]{0,63}$/.test(header)) {
    throw invalidSetting('requestId.header', header, 'give a name of at most 64 letters, digits and hyphens');
  }
  if (RESERVED_HEADER.test(header)) {
    throw invalidSetting('requestId.header', header, 'choose a header without another purpose, such as X-Request-ID');
  }
  return { isJson: jsonAccessLog, requestId: enabled ? { header, inResponse } : undefined };
}
