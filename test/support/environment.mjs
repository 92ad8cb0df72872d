import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

/** Built-ins that no test replaces. Date is not among them, because fake timers do. */
const BUILT_INS = 'Array, JSON, Map, Math, Number, Object, Reflect, Set, String, Symbol, WeakMap';

/**
 * In Jest's sandbox, each use of a global calls a slow interceptor. Constants of the same names avoid that. The option
 * `sandboxInjectedGlobals` does the same, but only for CommonJS.
 */
export default class Environment extends TestEnvironment {
  async setup() {
    await super.setup();
    runInContext(`const { ${BUILT_INS} } = globalThis;`, this.getVmContext());
  }
}
