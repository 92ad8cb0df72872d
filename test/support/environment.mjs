import { fileURLToPath } from 'node:url';
import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { useCompileCache } from '../../dist/src/util/compile-cache.js';
import { unmetNeed } from './machine-limits.mjs';

// As in the program, a render thread then starts without parsing its bundle.
useCompileCache(fileURLToPath(new URL('../../dist/bin', import.meta.url)));

/** Built-ins that no test replaces. Date is not among them, because fake timers do. */
const BUILT_INS = 'Array, JSON, Map, Math, Number, Object, Reflect, Set, String, Symbol, WeakMap';

/** Later errors follow from the first. skipped-tests.mjs prints the names. */
async function skipIfLimited(test) {
  const need = await unmetNeed(test.errors[0]);
  if (need !== undefined) Object.assign(test, { status: 'skip', errors: [], name: `${test.name} [needs ${need}]` });
}

/**
 * In Jest's sandbox, each use of a global calls a slow interceptor. Constants of the same names avoid that. The option
 * `sandboxInjectedGlobals` does the same, but only for CommonJS.
 */
export default class Environment extends TestEnvironment {
  /** What cleanup.ts has registered for the file, each enclosing `describe` block and the test. */
  #scopes = [new Set()];

  async setup() {
    await super.setup();
    runInContext(`const { ${BUILT_INS} } = globalThis;`, this.getVmContext());
    this.global.cleanupScopes = this.#scopes;
  }

  async handleTestEvent({ name, test }) {
    if (name === 'test_done' && test.errors.length > 0) await skipIfLimited(test);
    if (name === 'run_describe_start' || name === 'test_started') this.#scopes.push(new Set());
    else if (name === 'run_describe_finish' || name === 'test_done' || name === 'run_finish') await this.#closeScope();
  }

  /** A file that fails while it loads has no events. */
  async teardown() {
    while (this.#scopes.length > 0) await this.#closeScope();
    await super.teardown();
  }

  /** Closes the newest first, and continues after an error so that no process is left behind. */
  async #closeScope() {
    const errors = [];
    for (const close of [...this.#scopes.pop()].reverse()) {
      try {
        await close();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
  }
}
