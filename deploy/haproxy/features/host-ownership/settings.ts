import { isList, isMapping } from '../../common/fields.js';
import { isHost } from '../../common/hostnames.js';
import { type ExtraContext, invalidSetting } from '../../common/settings.js';
import { ANY, type Check, oneOf, readFields } from '../../settings/fields.js';

/** In a grant or a delegation, every namespace. */
export const EVERYONE = '*';

const NAMESPACE: Check = [isNamespace, 'give the name of a namespace'];

export function isNamespace(name: unknown): boolean {
  return typeof name === 'string' && /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name);
}

export function enforcesOwnership({ hostOwnership }: ExtraContext): boolean {
  return hostOwnership?.mode === 'first' || hostOwnership?.mode === 'grants';
}

export function checkHostOwnership({ hostOwnership }: ExtraContext): void {
  const { mode, grants = {} } = readFields('hostOwnership', hostOwnership, {
    mode: oneOf(['none', 'first', 'grants']),
    grants: ANY,
    solverNamespaces: { each: NAMESPACE },
  });
  if (!isMapping(grants)) throw invalidSetting('hostOwnership.grants', grants, 'map each host to a list of namespaces');
  if (!mode && Object.keys(grants).length > 0) {
    throw invalidSetting('hostOwnership.mode', null, 'set first or grants, or set none to leave the grants unenforced');
  }
  for (const [host, namespaces] of Object.entries(grants)) {
    const key = `hostOwnership.grants["${host}"]`;
    if (host !== '*' && !isHost(host)) {
      throw invalidSetting(
        key,
        namespaces,
        'as its key, use a host in lower case, a wildcard such as *.example.com, or "*"',
      );
    }
    if (
      namespaces !== null &&
      !(isList(namespaces) && namespaces.every((one) => one === EVERYONE || isNamespace(one)))
    ) {
      throw invalidSetting(key, namespaces, 'give a list of namespaces, which can include "*"');
    }
  }
}
