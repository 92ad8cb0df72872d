import { until } from '../../support/until.js';
import { hasDynamicBackends, PREAMBLE, RunningProxy } from './running-proxy.js';

test('the first sweep deletes all removed backends, however many they are', async () => {
  // At the rate of repeated attempts, these would outlast the test.
  const proxy = new RunningProxy(3000);
  const common = `${PREAMBLE}frontend main
  bind unix@http.sock
  use_backend %[path]
backend kept
defaults p
  mode http
  timeout connect 20s
  timeout server 60s
`;
  const backends = Array.from({ length: 1000 }, (_, n) => `backend app-${n} from p\n  server s 127.0.0.1:9\n`);
  await proxy.start({ 'haproxy.cfg': common + backends.join('') });
  const { reloadCause } = await proxy.publish({ 'haproxy.cfg': common });
  expect(reloadCause).toBe(hasDynamicBackends() ? undefined : 'configuration');
  if (reloadCause) await proxy.reload();
  await until(async () => (await proxy.ask('show backend')).join() === 'kept');
});
