import * as z from 'zod';

/** The chart values of its hooks. */
export const hookValues = {
  upgradeCheck: z
    .boolean()
    .default(true)
    .describe(
      'Makes `helm upgrade`, and `helm install` with settings, [check the new values with the new image](../guides/upgrade.md#the-upgrade-check) first. `rendergate manifests` ignores it.',
    ),
  waitForProxies: z
    .boolean()
    .default(true)
    .describe(
      'Makes `helm upgrade` and `helm rollback` [wait until the proxies serve the configuration](../guides/configure.md#waiting-for-a-change). `rendergate manifests` ignores it.',
    ),
  hookTimeoutSeconds: z
    .int()
    .min(40)
    .max(86_400)
    .default(240)
    .describe(
      "How long [each hook](../guides/upgrade.md#deadlines) may run. Keep Helm's `--timeout` a minute above it. `rendergate manifests` ignores it.",
    ),
  preSyncCheck: z
    .boolean()
    .default(false)
    .describe(
      'Gives Argo CD the upgrade check as a [PreSync hook](../guides/install-gitops.md#argo-cd). Helm and `rendergate manifests` ignore it.',
    ),
};
