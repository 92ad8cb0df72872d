import type { RenderConfig } from '../config/render-config.js';
import { type InstallOptions, isEmpty, type Manifest, metadata, NAME } from './manifest.js';
import type { Values } from './values-schema.js';

/** Differs from the server's own Secret, so that cert-manager can be switched on and off. */
export const ISSUED_SECRET = `${NAME}-webhook-tls`;
const CA = `${NAME}-ca`;
const SELF_SIGNED = `${NAME}-selfsigned`;

/** The serving Certificate. Without an issuer it gets a long-lived CA, so renewals do not change what the API server trusts. */
export function certificates(_config: RenderConfig, { namespace, values }: InstallOptions): Manifest[] {
  const { enabled, issuerRef } = values.certManager;
  if (!enabled) return [];
  const object = (kind: string, name: string, spec: object): Manifest => ({
    apiVersion: 'cert-manager.io/v1',
    kind,
    metadata: metadata(name, namespace),
    spec,
  });
  const serving = { secretName: ISSUED_SECRET, dnsNames: [`${NAME}.${namespace}.svc`] };
  if (!isEmpty(issuerRef)) return [object('Certificate', NAME, { ...serving, issuerRef })];
  return [
    object('Issuer', SELF_SIGNED, { selfSigned: {} }),
    object('Certificate', CA, {
      isCA: true,
      commonName: CA,
      secretName: CA,
      duration: '87600h0m0s',
      privateKey: { rotationPolicy: 'Never' },
      issuerRef: { name: SELF_SIGNED },
    }),
    object('Issuer', CA, { ca: { secretName: CA } }),
    object('Certificate', NAME, { ...serving, issuerRef: { name: CA } }),
  ];
}

/** Names of the Secrets that cert-manager creates. It does not delete them with their Certificates. */
export function issuedSecrets({ certManager: { enabled, issuerRef } }: Values): string[] {
  if (!enabled) return [];
  return isEmpty(issuerRef) ? [ISSUED_SECRET, CA] : [ISSUED_SECRET];
}
