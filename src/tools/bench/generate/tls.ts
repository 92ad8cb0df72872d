import { application, ingress, ingressClass, type Manifest, placeOf } from './objects.js';
import { certificateIssuer } from './certificates.js';

const issue = await certificateIssuer(placeOf(0).host);

export function tlsIngress(number: number, annotations: Readonly<Record<string, string>> = {}): Manifest {
  const place = placeOf(number);
  const plain = ingress(place, 0) as { metadata: { annotations: Manifest }; spec: Manifest };
  return {
    ...plain,
    metadata: { ...plain.metadata, annotations: { ...plain.metadata.annotations, ...annotations } },
    spec: { ...plain.spec, tls: [{ hosts: [place.host], secretName: `${place.name}-tls` }] },
  };
}

/** Each call issues a new certificate. */
export function tlsSecret(number: number): Manifest & { readonly data: { readonly 'tls.crt': string } } {
  const { namespace, name, host } = placeOf(number);
  const { cert, key } = issue(host);
  const data = { 'tls.crt': btoa(cert), 'tls.key': btoa(key) };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata: { namespace, name: `${name}-tls` },
    data,
  };
}

/** `size` applications with TLS, followed by `spare` applications that have everything except an Ingress. */
export function tlsCluster(size: number, spare: number): readonly Manifest[] {
  const applications = Array.from({ length: size + spare }, (_, number) => [
    ...(number < size ? [tlsIngress(number)] : []),
    ...application(number).slice(1),
    tlsSecret(number),
  ]);
  return [ingressClass(), ...applications.flat()];
}
