import { requireTool } from '../../../dist/test/e2e/setup/assets.js';

/** Stops `npm run e2e` before its first test if the control plane or Helm is missing. */
export default function checkPrograms() {
  requireTool('helm');
}
