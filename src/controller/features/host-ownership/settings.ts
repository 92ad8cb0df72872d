import { type ExtraContext, invalidSetting } from '../../common/settings.js';

/** In a grant, a delegation or an adopted entry, every namespace. */
export const EVERYONE = '*';

export function isNamespace(name: unknown): boolean {
  return typeof name === 'string' && /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name);
}

export function enforcesOwnership(extraContext: ExtraContext): boolean {
  return adoptsHosts(extraContext) || reservesAllHosts(extraContext);
}

/** The default. Hosts that were shared stay shared, and rules without a host belong to nobody. */
export function adoptsHosts({ hostOwnership }: ExtraContext): boolean {
  return hostOwnership?.mode === 'adopt';
}

/** No owned host falls back to another namespace's wildcard, or to its rules without a host. */
export function reservesAllHosts({ hostOwnership }: ExtraContext): boolean {
  return hostOwnership?.mode === 'first' || hostOwnership?.mode === 'grants';
}

export function checkHostOwnership({ hostOwnership }: ExtraContext): void {
  const { mode, grants = {} } = hostOwnership ?? {};
  if (!mode && Object.keys(grants).length > 0) {
    const fix = 'set adopt, first or grants, or set none to leave the grants unenforced';
    throw invalidSetting('hostOwnership.mode', null, fix);
  }
}
