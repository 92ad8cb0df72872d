import { relative } from 'node:path';
import { groupOf } from '../../cluster/client/api-group.js';
import { UsageError } from '../../util/usage-error.js';
import type { InputObject } from '../input-object.js';
import { examples, titleOf } from '../summary.js';
import { type Build, kindAffectsTraffic, type Problem, valueOf } from './build.js';
import type { Checkout } from './checkout.js';
import type { Environment } from './environment.js';

/** Two definitions of one of these belong to different clusters. */
const PER_CLUSTER = /^(?:Ingress|Gateway|\w+Route|Kustomization|Application|HelmRelease)$/;

/** The built objects of one cluster. Throws UsageError if the entry points belong to several. */
export function mergeEnvironments(environments: readonly Environment[], checkout: Checkout): Build {
  const seen = new Map<string, { readonly object: InputObject; readonly directory: string }>();
  const objects: InputObject[] = [];
  const problems: Problem[] = [];
  const clusters = new Set<string>();
  let example: string | undefined;
  for (const { directory, steps } of environments)
    for (const step of steps)
      for (const object of step.objects) {
        const key = `${groupOf(object)} ${titleOf(object)} ${object.name === '' ? object.text : ''}`;
        const first = seen.get(key);
        if (first === undefined) {
          seen.set(key, { object, directory });
          if (step.isPlain !== true) objects.push(object);
        } else if (first.object.text === object.text || !kindAffectsTraffic(object.kind)) continue;
        else if (first.directory !== directory && PER_CLUSTER.test(object.kind)) {
          clusters.add(first.directory).add(directory);
          example ??= titleOf(object);
        } else if (step.isPlain !== true)
          problems.push({
            subject: titleOf(object),
            reason: 'it is built twice, and the first is used',
            content: valueOf(object),
          });
      }
  if (example === undefined) return { objects, problems };
  const paths = [...clusters].sort().map((directory) => relative(checkout.root, directory) || '.');
  throw new UsageError(
    `several environments define ${example} differently; compare one at a time, by passing one of these paths: ${examples(paths, 30)}`,
  );
}
