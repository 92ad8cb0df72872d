import type { ApiClient } from '../../cluster/client/api-client.js';
import { readReports } from './reports.js';
import type { ViewOptions } from './view-options.js';
import type { View } from './view.js';

export type ClusterViewOptions = Pick<ViewOptions, 'namespace' | 'ingressClass' | 'installNamespace'>;

export const NO_REPORTS =
  'no route reports of the install were found, so this is a render of the objects, which may not be published yet';

/**
 * What an install serves. A user who may not read all namespaces gets the one of `options` or of the context.
 * @param only Default: all namespaces.
 */
export async function openClusterView(client: ApiClient, options: ClusterViewOptions, only?: string): Promise<View> {
  const asked = await readReports(client, options.installNamespace, only);
  const own = options.namespace ?? client.namespace;
  const isNarrowed = asked === 'forbidden' && only === undefined;
  const found = isNarrowed ? await readReports(client, options.installNamespace, own) : asked;
  if (found === 'forbidden' || found === undefined) return renderedView(client, options);
  if (isNarrowed) found.gaps.add(`no permission to read the routes of other namespaces than ${own}`);
  return found;
}

/** Loads the renderer only now, because that takes longer than reading reports. */
export async function renderedView(client: ApiClient, options: ClusterViewOptions): Promise<View> {
  const { viewOfRender, withClusterRender } = await import('./local-render.js');
  return withClusterRender(client, options, viewOfRender);
}

/** For the commands whose answer depends on what is published. */
export function withCaveat(view: View): View {
  if (view.live === undefined && view.install !== undefined) view.gaps.add(NO_REPORTS);
  return view;
}
