import { fail } from 'rendergate';
import { annotationField, type Settings } from '../../annotations/table.js';
import type { Target, Upstream } from '../../backend/model.js';
import { emptyUpstream, isH2cPort, protocolOf, upstreamOf, type UpstreamTls, usesTls } from '../../backend/upstream.js';
import { type Instance, SAME_IN_NGINX, warn } from '../../common/instance.js';
import { reportNewDefault } from '../../common/new-defaults.js';
import { chosenServers, withHttp1WebSockets } from '../../features/upstream/feature.js';
import {
  CA_MISSING,
  denyDamagedFile,
  publishCaFile,
  publishClientFile,
  readClientCertificate,
  readOwnCa,
  SECRET_MISSING,
  SYSTEM_CA,
} from '../../tls/secret-files.js';
import { NGINX_PREFIX, PREFIX } from '../../values/prefixes.js';
import { resolveAsNginx } from './nginx-services.js';
import type { BackendRef, IngressInstance } from '../types.js';

export function targetOf({ renderSubject }: Instance, { service, port }: BackendRef): Target {
  return { namespace: renderSubject.namespace, service, port };
}

/** The target to look up servers for. Unlike `targetOf`, it can read Services. */
export function resolvedTargetOf(instance: Instance, ref: BackendRef, viaClusterIp = false): Target {
  const target = targetOf(instance, ref);
  return ref.nginx ? resolveAsNginx(instance, target, viaClusterIp) : target;
}

export function ingressUpstream(instance: Instance, ref: BackendRef, settings: Settings): Upstream {
  if (settings.blocked) return emptyUpstream(targetOf(instance, ref));
  const target = resolvedTargetOf(instance, ref, settings.serviceUpstream);
  const { servers, ...rest } = chosenServers(instance, target, settings);
  // ingress-nginx does not read appProtocol.
  const protocol = settings.backendProtocol ?? (settings.nginx ? 'http' : protocolOf(instance, target));
  const { proxySslName: name, proxySslServerName: sni } = settings;
  if (!usesTls(protocol)) {
    if (settings.proxySslSecret || settings.proxySslVerify || name || sni) {
      warn(
        instance,
        'AnnotationIgnored',
        `proxy-ssl-* is ignored for ${target.service}: backend-protocol has no TLS`,
        SAME_IN_NGINX,
      );
    }
    const plain = { ...upstreamOf(instance, target, servers, protocol), ...rest };
    return protocol === 'h2' && !settings.backendProtocol && isH2cPort(instance, target)
      ? withHttp1WebSockets(plain)
      : plain;
  }
  const files = tlsFilesOf(instance, settings);
  if (!files) return { ...emptyUpstream(target), problem: 'the Secret of proxy-ssl-secret cannot be used' };
  const upstream = { ...upstreamOf(instance, target, servers, protocol, { ...files, name, sni }), ...rest };
  return settings.backendProtocol === 'h2-tls' ? withHttp1WebSockets(upstream) : upstream;
}

/** Publishes the files of the Secret that proxy-ssl-secret names. */
export function publishUpstreamTls(instance: IngressInstance, { proxySslSecret: secret }: Settings): void {
  if (!secret) return;
  const { namespace } = instance.renderSubject;
  if ((secret.namespace ?? namespace) !== namespace) {
    fail(annotationField(instance, 'proxySslSecret'), 'names a Secret in another namespace', {
      expected: `a Secret in the namespace ${namespace}`,
      fix: `copy the Secret to ${namespace} and name the copy`,
    });
  }
  const ca = publishCaFile(instance, secret.name, namespace, 'servers');
  const files = { ca, client: publishClientFile(instance, secret.name) };
  instance.shared.publish('upstream-tls', `${namespace}/${secret.name}`, files);
}

/**
 * Whether the server's certificate is verified with the CA of proxy-ssl-secret. A Secret without a client certificate has
 * no other purpose. ingress-nginx needs a ca.crt beside every client certificate, so under its name that asks for nothing.
 */
function verifiesServer(instance: Instance, name: string, { proxySslVerify, nginx }: Settings): boolean {
  if (proxySslVerify !== undefined) return proxySslVerify;
  const client = readClientCertificate(instance, name);
  if (!client.pem && !client.problem) return true;
  const { problem } = readOwnCa(instance, name);
  return (!nginx || hasOwnName(instance)) && problem !== CA_MISSING;
}

function hasOwnName({ item, extraContext }: Instance): boolean {
  const { annotations } = item.metadata;
  const key = `${PREFIX}proxy-ssl-secret`;
  if (annotations?.[key]) return true;
  return Boolean(extraContext.defaultAnnotations?.[key]) && !annotations?.[`${NGINX_PREFIX}proxy-ssl-secret`];
}

/** Warns and returns undefined if a file is not available. The backend must then have no servers. */
function tlsFilesOf(instance: IngressInstance, settings: Settings): UpstreamTls | undefined {
  const { proxySslSecret: secret, proxySslVerify } = settings;
  if (!secret) {
    if (!proxySslVerify) return {};
    const effect = "proxy-ssl-verify without proxy-ssl-secret is now served, and verifies with the system's CAs";
    reportNewDefault(instance, {
      effect,
      step: 'name a Secret with ca.crt if the Service has a private CA',
      closes: false,
    });
    return { caFile: SYSTEM_CA };
  }
  const verify = verifiesServer(instance, secret.name, settings);
  const key = `${instance.renderSubject.namespace}/${secret.name}`;
  const files = instance.shared.select('routing', 'upstream-tls', key);
  const problem = files ? (files.client.problem ?? (verify && files.ca.problem)) : SECRET_MISSING;
  if (files && !files.client.problem && verify && !proxySslVerify) reportImpliedVerification(instance, key);
  if (!files || problem) {
    warn(instance, 'BackendSecretUnusable', `requests get a 503: Secret ${key} ${problem}`, {
      differs: problem !== SECRET_MISSING,
    });
    return undefined;
  }
  if (verify && files.ca.warning) warn(instance, 'CaIncomplete', `Secret ${key} ${files.ca.warning}`, SAME_IN_NGINX);
  if (!verify && !files.client.path) {
    warn(
      instance,
      'AnnotationIgnored',
      'proxy-ssl-secret is ignored: it has no tls.crt, and proxy-ssl-verify is off',
      SAME_IN_NGINX,
    );
  }
  return { caFile: verify ? files.ca.path : undefined, clientFile: files.client.path };
}

function reportImpliedVerification(instance: Instance, secret: string): void {
  const effect = `the certificate of its Service is now verified with the CA in Secret ${secret}, or requests get a 503`;
  const step = 'check that CA and proxy-ssl-name, or set proxy-ssl-verify to "off"';
  reportNewDefault(instance, { effect, step, closes: true });
  if (instance.extraContext.migrationReport) {
    const annotation = `${NGINX_PREFIX}proxy-ssl-secret`;
    const message = `${annotation}: the Service is verified, because Secret ${secret} has no client certificate; ${step}`;
    warn(instance, 'AnnotationDiffers', message, { differs: true, annotation });
  }
}

/** Applies denyDamagedFile to the parts of proxy-ssl-secret that the settings use. */
export function denyDamagedUpstreamSecret(instance: Instance, settings: Settings): void {
  const { proxySslSecret: secret } = settings;
  if (!secret) return;
  const client = readClientCertificate(instance, secret.name);
  if (client.problem && client.fix) {
    instance.shared.publish('unusable-secret', `${instance.renderSubject.namespace}/${secret.name}`, client.problem);
  }
  const verifies = verifiesServer(instance, secret.name, settings);
  const content = verifies && !client.problem ? readOwnCa(instance, secret.name) : client;
  denyDamagedFile(instance, annotationField(instance, 'proxySslSecret'), secret.name, content);
}
