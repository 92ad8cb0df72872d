/** @import { Settings } from './annotations.js' */
/** @import { Target } from './servers.js' */
/** @import { Directives, Instance } from './types.js' */
import { text } from 'rendergate';
import { warn } from './instance.js';
import { appProtocolOf, serversOf, withStableIds } from './servers.js';
import { tlsFilesOf, tlsOptions } from './upstream-tls.js';

/** The values of `appProtocol` for each protocol. */
const APP_PROTOCOLS = {
  http: ['kubernetes.io/ws', 'ws', 'http', 'http1', 'grpc-web', 'tcp'],
  h2: ['kubernetes.io/h2c', 'h2c', 'http2', 'grpc'],
  https: ['kubernetes.io/wss', 'wss', 'https'],
  'h2-tls': ['grpcs'],
};
const DEFAULT_READ_SECONDS = 60;

/**
 * The servers of a backend and, as `protocol`, the options that they share.
 * @param {Instance} instance
 * @param {Target} target
 * @param {Settings} settings
 */
export function upstreamOf(instance, target, settings) {
  // A custom template may not know `blocked`. Without servers, it cannot expose the Service.
  if (settings.blocked) return { target, servers: [], protocol: text`` };
  const found = serversOf(instance, target);
  const servers = settings.upstreamHashBy || settings.loadBalance?.usesIds ? withStableIds(found) : found;
  const protocol = settings.backendProtocol ?? protocolFor(appProtocolOf(instance, target)) ?? 'http';
  if (protocol === 'http' || protocol === 'h2') {
    if (settings.proxySslSecret || settings.proxySslVerify || settings.proxySslName || settings.proxySslServerName) {
      warn(instance, 'AnnotationIgnored', `proxy-ssl-* is ignored for ${target.service}: backend-protocol has no TLS`);
    }
    return { target, servers, protocol: protocol === 'h2' ? text` proto h2` : text`` };
  }
  const files = tlsFilesOf(instance, settings);
  if (!files) return { target, servers: [], protocol: text`` };
  const externalName = servers[0]?.resolvePrefer && servers[0].name;
  const namespace = target.namespace ?? instance.renderSubject.namespace;
  const options = tlsOptions({
    ...files,
    name: settings.proxySslName ?? externalName ?? `${target.service}.${namespace}.svc`,
    sni: settings.proxySslServerName ?? externalName !== undefined,
    inheritsSni: setsDefaultSni(instance.extraContext.defaults ?? {}),
  });
  return { target, servers, protocol: protocol === 'h2-tls' ? text`${options} alpn h2 proto h2` : options };
}

/** @param {Directives} defaults */
function setsDefaultSni(defaults) {
  return Object.entries(defaults).some((line) => /^default-server\s(.*\s)?sni\s/.test(line.join(' ')));
}

/**
 * Returns undefined for an unknown `appProtocol`.
 * @param {unknown} appProtocol
 */
export function protocolFor(appProtocol) {
  if (typeof appProtocol !== 'string') return 'http';
  return Object.entries(APP_PROTOCOLS).find(([, names]) => names.includes(appProtocol.toLowerCase()))?.[0];
}

/**
 * HAProxy has one inactivity timeout for both directions, so the longer one applies.
 * @param {Settings} settings
 */
export function idleSeconds({ proxyReadTimeout: read, proxySendTimeout: send }) {
  return send === undefined ? read : Math.max(send, read ?? DEFAULT_READ_SECONDS);
}
