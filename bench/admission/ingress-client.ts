import { once } from 'node:events';
import { type ClientHttp2Session, connect, type OutgoingHttpHeaders } from 'node:http2';
import { CredentialSource } from '../../src/cluster/client/credentials.js';
import { loadKubeconfig } from '../../src/cluster/client/kubeconfig.js';
import type { Manifest } from '../data.js';
import type { Answer } from './load.js';

/** The API server limits the streams of a connection, and a request must never wait for one. */
const CONNECTIONS = 8;

/**
 * Speaks HTTP/2, as Kubernetes' clients do. With HTTP/1.1, the TLS handshakes for hundreds of open requests would take the CPU
 * that the server is measured on.
 */
export class IngressClient {
  #sent = 0;

  private constructor(
    private readonly sessions: readonly ClientHttp2Session[],
    private readonly headers: OutgoingHttpHeaders,
  ) {}

  static async connect(kubeconfig: string, more: OutgoingHttpHeaders = {}): Promise<IngressClient> {
    const { cluster, user } = loadKubeconfig({ kubeconfig });
    const credentials = new CredentialSource({ cluster, user });
    const { tls, headers } = await credentials.get().finally(() => credentials.close());
    const sessions = Array.from({ length: CONNECTIONS }, () => connect(cluster.server, { ...tls }));
    await Promise.all(sessions.map((session) => once(session, 'connect')));
    return new IngressClient(sessions, { ...headers, ...more });
  }

  /** One attempt. A retry would hide a review that was shed. */
  async create(namespace: string, ingress: Manifest, isDryRun: boolean): Promise<Answer> {
    const path = `/apis/networking.k8s.io/v1/namespaces/${namespace}/ingresses${isDryRun ? '?dryRun=All' : ''}`;
    const session = this.sessions[this.#sent++ % CONNECTIONS] as ClientHttp2Session;
    const started = performance.now();
    const stream = session.request({
      ...this.headers,
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/json',
    });
    stream.end(JSON.stringify(ingress)).resume();
    const [response] = (await once(stream, 'response')) as [{ readonly ':status': number }];
    const endedAt = performance.now();
    return { status: response[':status'], ms: endedAt - started, endedAt };
  }

  close(): void {
    for (const session of this.sessions) session.destroy();
  }
}
