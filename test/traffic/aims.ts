import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { Random } from '../fuzz/random.js';
import type { PORTS } from './objects.js';

/** What an object declares, for a request to come near. The request fills in the rest at random. */
export interface Aim {
  /** Undefined for the entry point of the Ingresses. */
  readonly gateway?: readonly [namespace: string, name: string] | undefined;
  readonly port?: keyof typeof PORTS | undefined;
  readonly host?: string | undefined;
  readonly path?: string | undefined;
  readonly method?: string | undefined;
}

interface Manifest {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: {
    readonly listeners?: readonly { readonly port: keyof typeof PORTS; readonly hostname?: string }[];
    readonly parentRefs?: readonly { readonly namespace: string; readonly name: string }[];
    readonly hostnames?: readonly string[];
    readonly rules?: readonly {
      readonly host?: string;
      readonly http?: { readonly paths: readonly { readonly path: string }[] };
      readonly matches?: readonly { readonly path: { readonly value: string }; readonly method?: string }[];
    }[];
  };
}

/** Aims at one of these revisions, often one that a step stores. */
export function randomAim(random: Random, initial: readonly ObjectChange[], steps: readonly ObjectChange[]): Aim {
  const any = <T>(list: readonly T[] = []): T | undefined => random.pick(list);
  const read = (changes: readonly ObjectChange[], alias: string): Manifest[] =>
    changes.flatMap((one) => (one.alias === alias && one.text !== undefined ? (JSON.parse(one.text) as Manifest) : []));
  const all = [...initial, ...steps];
  const changed = all.filter((one) =>
    steps.some(({ name, namespace }) => one.name === name && one.namespace === namespace),
  );
  const alias = random.pick(['ingresses', 'httproutes']);
  const object = (random.chance(60) ? any(read(changed, alias)) : undefined) ?? any(read(all, alias));
  const rule = any(object?.spec.rules);
  if (alias === 'ingresses') {
    const otherName = random.chance(40) ? object?.metadata.annotations?.['rendergate.dev/server-alias'] : undefined;
    return { host: otherName ?? rule?.host, path: any(rule?.http?.paths)?.path };
  }
  const { namespace, name } = any(object?.spec.parentRefs) ?? { namespace: 'shop', name: 'edge' };
  const parent = any(
    read(
      all.filter((one) => one.name === name),
      'gateways',
    ),
  );
  const listener = any(parent?.spec.listeners);
  const hosts = [any(object?.spec.hostnames), listener?.hostname].filter((host) => host !== undefined);
  const host = hosts.find((one) => !one.startsWith('*')) ?? any(hosts);
  const match = any(rule?.matches);
  return { gateway: [namespace, name], port: listener?.port, host, path: match?.path.value, method: match?.method };
}
