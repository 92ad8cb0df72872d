import { afterAll, expect, it } from '@jest/globals';
import { Iteration } from '../../../src/app/iterations/iteration.js';
import { log, sliceChange } from '../../dataplane/stream/stream-site.js';
import { renderConfig, site } from '../../support/render-config.js';
import { Held, ScriptedChecker } from '../../support/scripted-checker.js';
import { until } from '../../support/until.js';

let iteration;
afterAll(() => iteration?.close());

function configWithSlices() {
  const [sites] = renderConfig().watchedResources;
  const slices = { ...sites, alias: 'endpointslices', resource: 'endpointslices', kind: 'EndpointSlice' };
  return renderConfig({ watchedResources: [sites, slices] });
}

it('announces a withdrawal behind a slow check, until a cycle that began after it has succeeded', async () => {
  let sink;
  const announced = [];
  const leftAfterCycles = [];
  const checker = new ScriptedChecker();
  iteration = await Iteration.open({
    config: configWithSlices(),
    checker,
    log,
    cluster: {
      absent: [],
      objects: () => [],
      close: async () => undefined,
      async watch(_, given) {
        sink = given;
        return { synced: Promise.resolve() };
      },
    },
    publishTo: [{ announce: () => announced.push(...iteration.withdrawals) }],
    onReconcile: () => leftAfterCycles.push(iteration.withdrawals.length),
  });
  const held = new Held();
  checker.verdict = held.verdict;
  sink.changed([site('a', { line: 'a' }), sliceChange('shop', 'web', [{ addresses: ['10.0.0.1'] }])]);
  iteration.start();
  await held.started;

  sink.changed([sliceChange('shop', 'web', [])]);
  await until(() => announced.length > 0);
  expect(announced).toEqual([['shop/web', '10.0.0.1', 'gone']]);

  held.end();
  await iteration.runtime.coordinator.settled();
  expect(leftAfterCycles).toEqual([1, 0]);
});
