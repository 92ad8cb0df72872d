import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';

/** The real path of `path`, which may be relative to `root`. Undefined if it does not exist or lies outside the root. */
export function pathInside(root: string, path: string): string | undefined {
  try {
    const real = realpathSync.native(resolve(root, path));
    return `${real}/`.startsWith(`${realpathSync.native(root)}/`.replace('//', '/')) ? real : undefined;
  } catch {
    return undefined;
  }
}
