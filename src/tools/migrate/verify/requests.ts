import { DNS_SUBDOMAIN } from '../../../input/names.js';
import type { ObjectChange } from '../../../render/protocol/objects.js';
import { nearMissesOf, regexExamples } from '../../path-examples.js';
import { booleanOf, IngressFields, listAt, stringsAt } from '../ingress.js';
import { PROTOCOLS } from './addresses.js';

export interface Request {
  readonly method: 'GET' | 'OPTIONS';
  readonly protocol: string;
  readonly host: string;
  readonly path: string;
  readonly origin?: string;
  /** The names of the response's cookies are compared. */
  readonly hasAffinity?: boolean;
  /** The Ingress need not serve it, so a 404 is a result like any other. */
  readonly isNearMiss: boolean;
}

/** The requests for an Ingress, and the parts of it that they do not cover. */
export interface Plan {
  readonly requests: Request[];
  readonly gaps: string[];
}

/** Marks invented names, and the requests, in access logs. */
export const MARKER = 'rendergate-verify';

export function planOf(object: ObjectChange, protocols: readonly string[]): Plan {
  const ingress = new IngressFields(object);
  const tls = listAt(JSON.parse(object.text ?? '{}'), 'spec', 'tls');
  const origin = ingress.get('cors-allow-origin')?.match(/https?:\/\/[\w*.:-]+/)?.[0] ?? `https://${MARKER}.invalid`;
  const cors = booleanOf(ingress.get('enable-cors')) && { origin: origin.replace('*', MARKER) };
  const hasAffinity = [ingress.get('affinity'), ingress.annotations.get('rendergate.dev/affinity')].includes('cookie');
  const requests = new Map<string, Request>();
  const gaps = new Set<string>();

  function add(name: unknown, paths: readonly string[], nearMisses: readonly string[] = []): void {
    const host =
      typeof name === 'string' && name !== '' ? name.toLowerCase().replace('*', MARKER) : `${MARKER}.invalid`;
    if (!DNS_SUBDOMAIN.pattern.test(host)) return void gaps.add(`the host ${String(name)} is not a DNS name`);
    for (const protocol of protocols) {
      for (const path of [...paths, ...nearMisses]) {
        const key = `${protocol}//${host}${path}`;
        const request = {
          protocol,
          host,
          path: encodePath(path),
          isNearMiss: !paths.includes(path),
          hasAffinity,
          ...cors,
        };
        if (!request.isNearMiss || !requests.has(key)) requests.set(key, { ...request, method: 'GET' });
        if (!request.isNearMiss && cors) requests.set(`OPTIONS ${key}`, { ...request, method: 'OPTIONS' });
      }
    }
    if (paths.length > 0) add(`${MARKER}.${host}`, [], ['/']);
  }

  function examplesOf(entry: unknown): string[] {
    const fields = stringsAt(entry);
    const path = fields.get('path') || '/';
    // Another Ingress of the host can make an expression of it.
    const mayBeRegex = ingress.has('use-regex', 'rewrite-target') || /[*$(\\[]/.test(path);
    const examples = mayBeRegex && fields.get('pathType') !== 'Exact' ? regexExamples(path) : [path];
    if (examples[0]?.startsWith('/')) return examples;
    gaps.add(`no example was found for the path ${path}`);
    return [];
  }

  const aliases = ingress.get('server-alias')?.match(/[^\s,]+/g) ?? [];
  for (const { host, paths } of ingress.rules.length > 0 ? ingress.rules : [{ host: '', paths: [] }]) {
    const examples = paths.length > 0 ? paths.flatMap(examplesOf) : ['/'];
    const nearMisses = ['/', ...examples.flatMap((path) => nearMissesOf(path, MARKER))];
    for (const name of [host, ...aliases]) add(name, examples, nearMisses);
    if (typeof host === 'string' && booleanOf(ingress.get('from-to-www-redirect')))
      add(host.startsWith('www.') ? host.slice(4) : `www.${host}`, ['/']);
  }
  for (const host of tls.flatMap((entry) => listAt(entry, 'hosts'))) add(host, [], ['/']);
  if (booleanOf(ingress.get('canary'))) gaps.add('no request selects the canary');
  for (const protocol of tls.length > 0 ? PROTOCOLS : ['http:'])
    if (!protocols.includes(protocol)) gaps.add(`--from and --to have no ${protocol}// URL`);
  return { requests: [...requests.values()], gaps: [...gaps] };
}

function encodePath(path: string): string {
  return encodeURI(Buffer.from(path).toString()).replace(/[?#]/g, encodeURIComponent);
}
