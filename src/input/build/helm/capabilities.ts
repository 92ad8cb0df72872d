// Only the cluster knows which custom APIs it has. A chart that asks for some is rendered with and without them.
import { gunzipSync } from 'node:zlib';
import { MAX_FILE_BYTES } from '../../../manifests/manifest.js';
import { kindAffectsTraffic } from '../build.js';
import { template, type TemplateInput } from './template.js';
import { textAt, type Values } from './values.js';

/** Kubernetes' own groups are known. OpenShift's only switch between a Route and an Ingress, or concern Pods. */
const CUSTOM_API = /(?<=APIVersions\.Has\s{1,9}")(?![^"/]*(?:k8s|openshift)\.io\/|monitoring\.)[\w-]+\.[\w./-]+/g;

/** The objects that the chart renders otherwise if the cluster has the APIs, by kind and name. */
export function behindCapabilities(
  files: ReadonlyMap<string, Buffer>,
  input: TemplateInput,
  objects: readonly Values[],
): Values {
  const texts = [...files].map(([path, content]) => String(/^$|\.tgz$/.test(path) ? unpacked(content) : content));
  const asked = [...new Set(texts.flatMap((text) => text.match(CUSTOM_API) ?? []))];
  if (asked.length === 0) return {};
  const output = template(files, { ...input, flags: [...input.flags, `--api-versions=${asked.join()}`] });
  if ('problem' in output) return { values: input.values, flags: input.flags };
  const known = new Set(objects.map((object) => JSON.stringify(object)));
  const others = output.objects.filter(
    (one) => kindAffectsTraffic(textAt(one, 'kind')) && !known.has(JSON.stringify(one)),
  );
  return Object.fromEntries(others.map((one) => [`${textAt(one, 'kind')} ${textAt(one, 'metadata.name')}`, one]));
}

/** Helm has read the archive, so only its size can be a problem. */
function unpacked(archive: Buffer): Buffer {
  try {
    return gunzipSync(archive, { maxOutputLength: 4 * MAX_FILE_BYTES });
  } catch {
    return archive;
  }
}
