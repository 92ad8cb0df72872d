import type { RenderConfig } from '../../src/config/render-config.js';
import type { ReviewRender } from '../../src/render/protocol/messages.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { RenderHandles } from '../../src/render/host/render-handles.js';
import { RenderHost } from '../../src/render/host/render-host.js';
import { borrowThread } from './shared-threads.js';

/** For renders that last until the host is closed. */
export const KEPT = new RenderHandles(() => undefined);

/** A render host with a real thread whose first render of these objects is accepted. */
export async function rootedHost(config: RenderConfig, objects: readonly ObjectChange[] = []): Promise<RenderHost> {
  const host = new RenderHost({ config, objects: () => objects, startThread: borrowThread });
  const reply = await reconcile(host);
  if (reply.kind !== 'rendered') {
    await host.close();
    throw new Error(`no first render: ${JSON.stringify(reply)}`);
  }
  await host.accept(reply.render);
  return host;
}

/** Renders a change over the accepted root, as a review does. */
export async function renderReview(host: RenderHost, change: ObjectChange): Promise<ReviewRender> {
  const body = { without: [], change, timeoutMs: 5_000, expiresAt: Date.now() + 5_000 };
  return (await host.request('review', body)).render;
}

/** Renders as a cycle does, which also restores the stored quarantine. The render is never released. */
export function reconcile(host: RenderHost) {
  return host.reconcile({ timeoutMs: undefined }, new AbortController().signal, KEPT);
}
