import { parseRequest } from '../../src/tools/explain/parse-request.js';
import type { ViewTraffic } from '../../src/tools/explain/reported-traffic.js';
import { type ExplainedEntryPoint, explainRequest } from '../../src/tools/explain/request.js';
import type { View } from '../../src/tools/live/view.js';
import { entryPointsOf, type TestRequest, urlOf } from './requests.js';

/** What `explain --url` says of the entry points on the request's port. */
export async function explain(view: View, traffic: ViewTraffic, request: TestRequest): Promise<ExplainedEntryPoint[]> {
  const header = Object.entries(request.headers).map(([name, value]) => `${name}: ${value}`);
  const all = await explainRequest(
    view,
    parseRequest({ ...request, url: urlOf(request), header, insecure: true }),
    traffic,
  );
  return all.filter(({ entryPoint }) => entryPointsOf(request).includes(entryPoint));
}
