import { text } from 'rendergate';
import type { Instance } from '../common/instance.js';
import type { ExtraContext } from '../common/settings.js';
import type { Server, Target, Upstream } from './model.js';
import { appProtocolOf, clusterAddressOf } from './servers.js';

export type Protocol = 'http' | 'h2' | 'https' | 'h2-tls';

export interface UpstreamTls {
  /** With it, the server's certificate must be valid for `name`. */
  caFile?: string | undefined;
  clientFile?: string | undefined;
  /** Defaults to the external name or the cluster name of the Service. */
  name?: string | undefined;
  /** Whether to send `name` as SNI. On by default for an ExternalName Service. */
  sni?: boolean | undefined;
}

/** The values of `appProtocol` for each protocol. */
const APP_PROTOCOLS: [Protocol, string[]][] = [
  ['http', ['kubernetes.io/ws', 'ws', 'http', 'http1', 'grpc-web', 'tcp']],
  ['h2', ['kubernetes.io/h2c', 'h2c', 'http2', 'grpc']],
  ['https', ['kubernetes.io/wss', 'wss', 'https']],
  ['h2-tls', ['grpcs']],
];

/** Returns undefined for an unknown `appProtocol`. */
export function protocolFor(appProtocol: unknown): Protocol | undefined {
  if (typeof appProtocol !== 'string') return 'http';
  return APP_PROTOCOLS.find(([, names]) => names.includes(appProtocol.toLowerCase()))?.[0];
}

/** The protocol that a Service port asks for. */
export function protocolOf(instance: Instance, target: Target): Protocol {
  return protocolFor(appProtocolOf(instance, target)) ?? 'http';
}

/** Such a port usually takes HTTP/1.1 too, and WebSockets only that way. `http2` and `grpc` promise only HTTP/2. */
export function isH2cPort(instance: Instance, target: Target): boolean {
  return /^(kubernetes\.io\/)?h2c$/i.test(appProtocolOf(instance, target) ?? '');
}

export function usesTls(protocol: Protocol): boolean {
  return protocol === 'https' || protocol === 'h2-tls';
}

/** `tls` applies only if the protocol uses TLS. */
export function upstreamOf(
  instance: Instance,
  target: Target,
  servers: Server[],
  protocol: Protocol,
  tls: UpstreamTls = {},
): Upstream {
  const { extraContext } = instance;
  const reached = { target, servers, clusterAddress: clusterAddressOf(instance, target) };
  if (protocol === 'http') return { ...reached, options: text`` };
  if (protocol === 'h2') return { ...reached, options: text` proto h2`, http2Scheme: 'http' };
  const externalName = servers[0]?.resolvePrefer && servers[0].name;
  const { caFile, clientFile, sni = externalName !== undefined } = tls;
  const name = tls.name ?? externalName ?? `${target.service}.${target.namespace}.svc`;

  let options = caFile ? text` ssl verify required ca-file ${caFile} verifyhost ${name}` : text` ssl verify none`;
  if (clientFile) options = text`${options} crt ${clientFile}`;
  // HAProxy verifies the SNI name instead of `verifyhost`. Unless a name is set, 3.3 and later send the Host header, also
  // in health checks. Older versions do not know `no-sni-auto`, but none sends a name if the expression has no value.
  if (sni || caFile) options = text`${options} check-sni ${name}`;
  if (sni) options = text`${options} sni str(${name})`;
  else if (caFile || !setsDefaultSni(extraContext)) options = text`${options} sni var(txn.no_sni)`;
  if (protocol === 'https') return { ...reached, options };
  return { ...reached, options: text`${options} alpn h2 proto h2`, http2Scheme: 'https' };
}

/** An upstream that forwards nothing, so that requests get a 503. */
export function emptyUpstream(target: Target): Upstream {
  return { target, servers: [], options: text`` };
}

/** Whether the operator's `default-server` line chooses the SNI name. */
function setsDefaultSni({ defaults }: ExtraContext): boolean {
  return Object.entries(defaults ?? {}).some((line) => /^default-server\s(.*\s)?sni\s/.test(line.join(' ')));
}
