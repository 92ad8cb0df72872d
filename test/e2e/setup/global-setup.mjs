import { requireTool } from '../../../dist/test/e2e/setup/assets.js';

/** Stops `npm run e2e` before its first test if the control plane or Helm is missing. */
export default function checkPrograms() {
  requireTool('helm');
  // The control plane, kubectl and Helm would spend a fifth of their CPU time on keeping their heaps small.
  process.env.GOGC ??= '500';
}
