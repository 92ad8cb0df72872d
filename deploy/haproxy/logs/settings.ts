import type { ExtraContext } from '../common/settings.js';
import { BOOLEAN, checkValue, readFields } from '../settings/fields.js';

interface LogSettings {
  isJson: boolean;
  requestId: { header: string; inResponse: boolean } | undefined;
}

/** These frame or route a message, or hold credentials, which the log would show as the ID. */
const RESERVED_HEADER =
  /^(host|te|upgrade|connection|keep-alive|expect|trailer|transfer-encoding|forwarded|x-real-ip|traceparent|(set-)?cookie|(proxy-)?authorization|(content|x-forwarded|x-rendergate|ssl-client)-.*)$/i;

/** Validates the settings and fills in defaults. */
export function logSettings({ jsonAccessLog = false, requestId }: ExtraContext): LogSettings {
  checkValue('jsonAccessLog', jsonAccessLog, BOOLEAN);
  const isName = (name: unknown): boolean => typeof name === 'string' && /^[A-Za-z][A-Za-z0-9-]{0,63}$/.test(name);
  const {
    enabled = false,
    header = 'X-Request-ID',
    inResponse = false,
  } = readFields('requestId', requestId, {
    enabled: BOOLEAN,
    header: [isName, 'give a name of at most 64 letters, digits and hyphens'],
    inResponse: BOOLEAN,
  });
  checkValue('requestId.header', header, [
    () => !RESERVED_HEADER.test(header),
    'choose a header without another purpose, such as X-Request-ID',
  ]);
  return { isJson: jsonAccessLog, requestId: enabled ? { header, inResponse } : undefined };
}
