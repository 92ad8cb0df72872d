import { setTimeout as delay } from 'node:timers/promises';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { examples } from '../../input/summary.js';
import { type ClusterViewOptions, openClusterView } from '../live/cluster-view.js';
import type { View } from '../live/view.js';
import { unpublishedObjects } from '../routes/route-table.js';

/** The leader writes a route report about a second after the proxies have the change. */
const REREAD = { times: 3, afterMs: 1_000 };
const MAX_NAMED = 3;

/**
 * Gives the install a moment to report the changes that were made before this call. A change of any object can move a
 * request to another rule. Later changes are not awaited, because a busy cluster always has some.
 */
export async function openCurrentView(client: ApiClient, options: ClusterViewOptions): Promise<View> {
  let view = await openClusterView(client, options);
  let awaited = [...(await unpublishedObjects(view))];
  for (let rereads = 0; awaited.length > 0 && rereads < REREAD.times; rereads++) {
    await delay(REREAD.afterMs);
    view = await openClusterView(client, options);
    const unpublished = await unpublishedObjects(view);
    awaited = awaited.filter((object) => unpublished.has(object));
  }
  if (awaited.length > 0)
    view.gaps.add(`the install has not published the latest change of ${examples(awaited, MAX_NAMED)}`);
  return view;
}
