// The Lua scripts of the shipped configuration. Each is an output, and HAProxy loads it only while a backend needs it.
import type { Backend, Policy } from '../backend/model.js';
import type { Shared } from '../common/cells.js';

/** Whether a policy needs the script, by the name of its output. A script must use no file or section while it loads. */
const SCRIPTS: Record<string, (policy: Policy) => boolean> = {
  'external-auth.lua': ({ externalAuth }) => externalAuth !== undefined,
};

export function publishScripts(shared: Shared, backends: Backend[]): void {
  for (const [script, isNeeded] of Object.entries(SCRIPTS)) {
    if (backends.some(({ policy }) => !policy.blocked && isNeeded(policy))) shared.publish('script', script, script);
  }
}
