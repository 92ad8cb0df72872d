import { References } from './references.js';

const SELF_CONTAINED = /^\s*lua-load(?:-per-thread)?\s+([\w./-]+)\s+# self-contained\s*$/;

/**
 * An action, fetch or converter that a script has registered. It refers to nothing but its script, and the line
 * that loads a script is in every check.
 */
export function isLuaKeyword(name: string): boolean {
  return name.startsWith('lua.');
}

/**
 * Reads a line that loads a script, if its comment declares that the script uses no other file and no section while it
 * loads. Any other script can refer to anything.
 */
export function readSelfContainedScript(line: string): References | undefined {
  const path = SELF_CONTAINED.exec(line)?.[1];
  if (path === undefined) return undefined;
  const references = new References();
  // The users of the script's keywords are not known, so a change of the file widens the check.
  references.file(path, 'unknown');
  return references;
}
