// Usage: peer-leaves.js server|follower
// The other end leaves while this one has a line to send and a request under way. Exits unless this end hangs.
import { once } from 'node:events';
import { connect, createSecureServer } from 'node:http2';
import { setTimeout as sleep } from 'node:timers/promises';
import { rotated, SERVER_NAME, tlsOf } from '../../../src/dataplane/stream/credentials.js';
import { lineOf, PART_PATH, WATCH_PATH } from '../../../src/dataplane/stream/messages.js';
import { ServerConnection } from '../../../src/dataplane/stream/server-connection.js';
import { StreamServer } from '../../../src/dataplane/stream/stream-server.js';

const HOST = '127.0.0.1';
const credentials = await rotated(undefined);

/** Both frames are sent before the other end reads, since it runs on this thread. */
async function sendLineAndLeave(watch) {
  // Until then, an earlier write can hold back the reset.
  await sleep(100);
  watch.write(lineOf({}));
  watch.destroy();
}

function testServer() {
  return new Promise((resolve) => {
    let watch;
    const server = new StreamServer({
      publication: () => undefined,
      endpoints: () => undefined,
      part: () => new Promise(() => void sendLineAndLeave(watch)),
      onReport: () => server.announce(),
      onLeft: resolve,
      log: console,
    });
    server.setTls(tlsOf(credentials, 'server'));
    void server.listen(0, HOST).then((port) => {
      const session = connect(`https://${HOST}:${port}`, {
        ...tlsOf(credentials, 'follower'),
        servername: SERVER_NAME,
      });
      watch = session.request({ ':method': 'POST', ':path': `${WATCH_PATH}?intervalMs=5000` }).resume();
      session.request({ ':path': `${PART_PATH}any` });
    });
  });
}

async function testFollower() {
  const server = createSecureServer(tlsOf(credentials, 'server'));
  await once(server.listen(0, HOST), 'listening');
  const follower = new ServerConnection({
    address: { host: HOST, port: server.address().port },
    tls: tlsOf(credentials, 'follower'),
    query: { intervalMs: 5_000, pod: 'proxy', healthPort: 8081 },
    report: () => ({}),
    onState: () => follower.sendReport(),
  });
  const [watch] = await once(server, 'stream');
  watch.resume().respond();
  server.once('stream', () => void sendLineAndLeave(watch));
  await follower.get(`${PART_PATH}any`).catch(() => undefined);
}

await (process.argv[2] === 'server' ? testServer() : testFollower());
console.log('noticed');
process.exit();
