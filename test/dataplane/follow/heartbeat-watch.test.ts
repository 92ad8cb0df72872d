import { expect, it } from '@jest/globals';
import { pino } from 'pino';
import { ApiClient } from '../../../src/cluster/client/api-client.js';
import { HeartbeatWatch } from '../../../src/dataplane/follow/heartbeat-watch.js';
import { event, FakeApiServer, list, object, watch } from '../../cluster/fake-api-server.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { until } from '../../support/until.js';

function heartbeat(second: number, digest: string): object {
  const time = new Date(1_000 * second).toISOString();
  return object('published-heartbeat', second, { data: { time: btoa(time), digest: btoa(digest) } });
}

it('does not pass on a heartbeat from before its start', async () => {
  const api = await FakeApiServer.start();
  closeAtEnd(() => api.stop());
  api.lists.push(list(1, [heartbeat(1, 'found')]));
  api.watches.push(watch(event('MODIFIED', heartbeat(2, 'new'))));
  const heard: string[] = [];
  const { reflector } = new HeartbeatWatch({
    client: new ApiClient({ kubeconfig: api.kubeconfig }),
    namespace: 'shop',
    secret: 'published',
    log: pino({ enabled: false }),
    onHeartbeat: ({ digest }) => heard.push(digest),
  });
  closeAtEnd(() => reflector.close());

  reflector.start();

  await until(() => heard.length > 0);
  expect(heard).toEqual(['new']);
});
