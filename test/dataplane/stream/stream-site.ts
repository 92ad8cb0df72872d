import pino from 'pino';
import { ClusterPublisher } from '../../../src/dataplane/publish/cluster-publisher.js';
import { DurableCopy } from '../../../src/dataplane/publish/durable-copy.js';
import { publicationOf } from '../../../src/dataplane/publish/publication.js';
import { tlsOf } from '../../../src/dataplane/stream/credentials.js';
import { EndpointIndex } from '../../../src/dataplane/stream/endpoint-table.js';
import { StreamServer } from '../../../src/dataplane/stream/stream-server.js';
import { WithdrawalLog } from '../../../src/dataplane/stream/withdrawal-log.js';

export const log = pino({ level: 'silent' });

/** A configuration with one backend for each Service of `shop`. */
export function configOf(services) {
  const backends = Object.entries(services).flatMap(([name, pods]) => [
    `backend shop_site_${name}_80`,
    `  # endpoints of shop/${name}`,
    ...pods.map((pod) => `  server ${pod}:80 ${pod}:80`),
    '  server last-resort_10.96.0.1:80 10.96.0.1:80 backup no-check',
  ]);
  return `${backends.join('\n')}\n`;
}

export function sliceChange(namespace, service, endpoints, name = service) {
  const slice = { metadata: { labels: { 'kubernetes.io/service-name': service } }, endpoints };
  return { alias: 'endpointslices', namespace, name, text: JSON.stringify(slice) };
}

/** One server's end of the stream. Its Secrets are a list of indexes. */
export class TestServer {
  term = undefined;
  isLive = true;
  stored = [];
  withdrawals = new WithdrawalLog(() => this.publisher.announce());
  endpoints = new EndpointIndex('endpointslices', this.withdrawals);
  stream = new StreamServer({
    publication: () => this.publisher.announcement,
    part: (digest, bases) => this.publisher.part(digest, bases),
    endpoints: () => (this.isLive ? this.endpoints : undefined),
    onReport() {},
    onLeft() {},
    log,
  });
  publisher = new ClusterPublisher({
    stream: this.stream,
    durable: new DurableCopy({
      secrets: { store: async (index) => void this.stored.push(index) },
      areAllConnected: () => false,
      log,
    }),
    termNumber: () => this.term,
    ageMs: () => (this.isLive ? 0 : undefined),
    withdrawals: () => this.withdrawals.overdue,
  });

  async start(generations) {
    this.port = await this.stream.listen(0, '127.0.0.1');
    this.stream.setTls(tlsOf(generations, 'server'));
    return this;
  }

  publish(occurrence, text) {
    return this.publisher.publish(publicationOf([{ name: 'haproxy.cfg', text, sensitive: false }]), occurrence);
  }

  see(services) {
    for (const [name, pods] of Object.entries(services)) {
      const endpoints = pods.map((pod) => ({ addresses: [pod] }));
      this.endpoints.changed([sliceChange('shop', name, endpoints)]);
    }
  }
}
