// Finds the routes that reach another Gateway or IngressClass, and those that still exist but have lost theirs.
import { mappingsAt } from '../../input/gateway/references.js';
import { classNameOf } from '../../input/ingress-classes.js';
import type { InputObject } from '../../input/read-input.js';
import { titleOf } from '../../input/summary.js';
import type { Mapping } from '../../manifests/manifest.js';
import type { Impact } from '../../render/protocol/traffic.js';
import type { Tree } from './tree.js';

/** Adds the types `exposed` and `detached`. `served` has the objects with a route in the new tree. */
export function withAttachments(
  impacts: readonly Impact[],
  old: Tree,
  next: Tree,
  served: ReadonlySet<string>,
): readonly Impact[] {
  const before = new Attachments(old);
  const after = new Attachments(next);
  return impacts.map((impact): Impact => {
    const { sign, types, summary, entryPoint, match } = impact;
    const title = titleOf(impact.object);
    if (sign === '+') {
      if (types.includes('exposed') || impact.after?.isInternal) return impact;
      const former = before.parentsOfHost(match.host, title);
      const parent = /^Gateway \S+/.exec(entryPoint)?.[0] ?? after.parentsOf(title)[0];
      if (parent === undefined || former.length === 0 || former.includes(parent)) return impact;
      return { ...impact, types: [...types, 'exposed'], summary: `${summary}; was only on ${former.join(' and ')}` };
    }
    if (sign !== '-' || !after.has(title)) return impact;
    const wasUnknown = before.unknownParents(title);
    const isUnknown = after.unknownParents(title);
    const unknown =
      isUnknown.length > wasUnknown.length ? isUnknown.find((one) => !wasUnknown.includes(one)) : undefined;
    if (unknown === undefined && served.has(title)) return impact;
    const cause = unknown === undefined ? 'nothing accepts it' : `the input has no ${unknown}`;
    return { ...impact, types: [...types, 'detached'], summary: `${summary}; it still exists, but ${cause}` };
  });
}

/** What the Ingresses and routes of a tree ask for. A parent is "Gateway NAMESPACE/NAME" or "IngressClass NAME". */
class Attachments {
  readonly #objects: ReadonlyMap<string, InputObject>;
  readonly #byHost = new Map<string, Set<string>>();

  constructor({ all }: Tree) {
    const relevant = [...all.values()].filter(({ kind }) => /^(Ingress|Gateway|ListenerSet|\w+Route)$/.test(kind));
    this.#objects = new Map(relevant.map((object) => [titleOf(object), object]));
    for (const title of this.#objects.keys()) {
      const spec = this.#specOf(title);
      const hosts = [spec['hostnames'], mappingsAt(spec, 'rules').map(({ host }) => host)].flat();
      for (const host of hosts.filter((one) => typeof one === 'string'))
        this.#byHost.set(host, new Set([...(this.#byHost.get(host) ?? []), ...this.parentsOf(title)]));
    }
  }

  has(title: string): boolean {
    return this.#objects.has(title);
  }

  parentsOf(title: string): readonly string[] {
    const object = this.#objects.get(title);
    if (object?.kind === 'Ingress') return [`IngressClass ${classNameOf(object) ?? '(default)'}`];
    return this.#references(title).flatMap(({ parent }) =>
      parent.startsWith('ListenerSet ') ? this.#references(parent).map((one) => one.parent) : parent,
    );
  }

  /** A route without hostnames takes them from its listeners, so its own parents stand for those of the host. */
  parentsOfHost(host: string, title: string): readonly string[] {
    const hasHosts = Boolean(this.#specOf(title)['hostnames']) || (title.startsWith('Ingress ') && host !== '*');
    return [...new Set([...(this.#byHost.get(host) ?? []), ...(hasHosts ? [] : this.parentsOf(title))])].sort();
  }

  /** The listeners that a route names and the tree lacks. So are Gateways, if the tree has others in their namespace. */
  unknownParents(title: string): readonly string[] {
    return this.#references(title).flatMap(({ parent, sectionName }) => {
      if (!this.has(parent)) {
        const namespace = parent.slice(0, parent.indexOf('/') + 1);
        return [...this.#objects.keys()].some((other) => other.startsWith(namespace)) ? parent : [];
      }
      const names = mappingsAt(this.#specOf(parent), 'listeners').map(({ name }) => name);
      return sectionName === undefined || names.includes(sectionName) ? [] : `listener ${sectionName} in ${parent}`;
    });
  }

  #references(title: string): readonly { readonly parent: string; readonly sectionName: string | undefined }[] {
    const spec = this.#specOf(title);
    const own = this.#objects.get(title)?.namespace;
    return [...mappingsAt(spec, 'parentRefs'), ...mappingsAt(spec, 'parentRef')].map(
      ({ kind = 'Gateway', namespace = own, name, sectionName }) => ({
        parent: `${String(kind)} ${String(namespace)}/${String(name)}`,
        sectionName: typeof sectionName === 'string' ? sectionName : undefined,
      }),
    );
  }

  #specOf(title: string): Mapping {
    return mappingsAt(JSON.parse(this.#objects.get(title)?.text ?? '{}'), 'spec')[0] ?? {};
  }
}
