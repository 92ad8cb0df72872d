import { join } from 'node:path';
import type { CheckRequest } from '../../src/check/checker.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { component, output, renderConfig } from '../support/render-config.js';
import { openRooted, type World } from '../support/runtime-world.js';
import { makeScratch } from '../support/scratch.js';
import { byLine, ScriptedChecker, unavailable } from '../support/scripted-checker.js';

/** A Site can fail, write a line that the checker refuses, copy another Site's value, need another Site, and claim a name. */
const SITE = `<% const { bad, line, copies, needs, claims } = item.spec;
if (bad) fail('spec.bad', 'must not be set');
if (needs && !resources.sites.find('shop', needs)?.spec.value) fail('spec.needs', 'has no value');
if (claims && shared.select('claims', 'name', claims) !== item.metadata.name) fail('spec.claims', 'is taken'); %>
<%= item.metadata.name %> <%= line ?? '' %> <%= (copies && resources.sites.find('shop', copies)?.spec.value) || '' %>
`;
const CLAIM = `<% const { claims } = item.spec;
if (claims) shared.publish('name', claims, item.metadata.name, { rank: item.metadata.name }); %>`;

const MAP = '---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: <%= item.metadata.name %>\n';

const config = renderConfig({
  components: [
    component('claim', CLAIM, { group: 'claims' }),
    component('site', SITE, { consumes: ['claims'] }),
    component('map', MAP, { group: 'maps', kind: 'resources' }),
  ],
  outputs: [output('out.txt', "<%~ group('lines') %>\n"), output('maps.yaml', "<%~ group('maps') %>\n", 'resources')],
  apply: { kinds: [{ apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' }] },
});

/** A replica whose reconcile loop can be held up, while its reviews go on. */
export interface Replica {
  readonly world: World;
  readonly isCheckWaiting: boolean;
  /** As the watch does. It does not wait for the cycle. */
  deliver(...changes: ObjectChange[]): void;
  /** `slow`: reconcile's checks wait. `failing`: they give no verdict. `applying`: its applies wait. */
  stall(how: 'slow' | 'failing' | 'applying'): void;
  /** Ends the stall, and waits until every delivered change is accepted. */
  catchUp(): Promise<void>;
  close(): Promise<void>;
}

export async function openReplica(objects: readonly ObjectChange[] = []): Promise<Replica> {
  let stall: { how: string; ended: Promise<void>; end: () => void } | undefined;
  let isCheckWaiting = false;
  const checker = new ScriptedChecker(async (request: CheckRequest) => {
    if (request.lane === 'admission' || stall === undefined || stall.how === 'applying') return byLine(request);
    if (stall.how === 'failing') return unavailable('failed');
    isCheckWaiting = true;
    await stall.ended;
    isCheckWaiting = false;
    return byLine(request);
  });
  const applier = {
    apply: async () => {
      if (stall?.how === 'applying') await stall.ended;
      return { applied: 0, pruned: 0, failures: [] };
    },
  };
  const scratch = makeScratch();
  const world = await openRooted({ config, checker, objects, applier, output: join(scratch.path, 'out') });
  const { admission, coordinator } = world.runtime;
  return {
    world,
    get isCheckWaiting() {
      return isCheckWaiting;
    },
    deliver: (...changes) => admission.ledger.shown(changes, coordinator.change(changes)),
    stall: (how) => {
      let end = (): void => undefined;
      const ended = new Promise<void>((resolve) => (end = resolve));
      stall ??= { how, ended, end };
    },
    catchUp: async () => {
      stall?.end();
      stall = undefined;
      await coordinator.settled();
      coordinator.inputsChanged();
      await coordinator.settled();
    },
    close: async () => {
      stall?.end();
      await world.close();
      scratch.remove();
    },
  };
}
