import type { ExtraContext } from '../../common/settings.js';
import { BOOLEAN, type Check, readFields } from '../../settings/fields.js';
import { proxyProtocol } from '../../settings/proxy-protocol.js';

interface Http3Settings {
  /** For how many seconds a client may remember the offer. With 0, it is withdrawn. */
  maxAge: number;
}

const DEFAULT_MAX_AGE = 3600;
const SECONDS: Check = [
  (value) => Number.isInteger(value) && Number(value) >= 0 && Number(value) < 2 ** 31,
  'set a whole number of seconds, such as 3600',
];

/** Validates the setting. Undefined while HTTP/3 is off. */
export function http3Settings(extraContext: ExtraContext): Http3Settings | undefined {
  const { enabled = false, maxAge = DEFAULT_MAX_AGE } = readFields('http3', extraContext.http3, {
    enabled: BOOLEAN,
    maxAge: SECONDS,
  });
  if (!enabled) return undefined;
  if (proxyProtocol(extraContext).isAccepted || extraContext.bind?.options?.includes('accept-netscaler-cip')) {
    throw new Error(
      'extraContext.http3 cannot be used with the PROXY protocol: QUIC has no such header, so access rules would see ' +
        "the load balancer's address; turn off http3, or proxyProtocol and accept-proxy in bind.options",
    );
  }
  if (extraContext.tlsProfile?.maxVersion === 'TLSv1.2') {
    throw new Error(
      'extraContext.http3 needs TLS 1.3, which extraContext.tlsProfile.maxVersion excludes; raise it, or turn off http3',
    );
  }
  if (!extraContext.lua) {
    throw new Error(
      'extraContext.http3 needs extraContext.lua, or a reload would cut off responses; turn on lua, or turn off http3',
    );
  }
  return { maxAge };
}

/** For components. Only haproxy.cfg validates the setting, so that no tenant's object is blamed for it. */
export function servesHttp3({ http3, lua }: ExtraContext): boolean {
  return http3?.enabled === true && lua === true;
}
