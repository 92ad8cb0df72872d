// The reverse of installed-config.ts. Helm reads no file that a value names, so chart values need the templates' text.
import { parse } from 'yaml';
import { inlineDocument } from '../config/inline-config.js';
import type { RenderConfig } from '../config/render-config.js';
import { SHIPPED } from '../config/schema/schema.js';
import { UsageError } from '../util/usage-error.js';
import { writeYaml } from '../util/yaml.js';
import { describesProxy } from './proxy.js';

interface Spec {
  readonly extends?: string;
  readonly extraContext?: object | null;
  readonly admission?: { readonly mode?: string } | null;
}

/**
 * The text of the chart values that install a loaded configuration. They set only what its document sets, so that Helm can
 * merge them with other values. Throws UsageError.
 */
export function valuesOfConfig(loaded: { readonly text: string; readonly config: RenderConfig }): string {
  const text = inlineDocument(loaded, { canArchive: false });
  const document = parse(text, { merge: true, uniqueKeys: false }) as { readonly spec: Spec };
  if (!describesProxy(document)) return writeYaml({ ownConfig: text });
  const { extends: base, extraContext, admission, ...sections } = document.spec;
  if (base === undefined)
    throw new UsageError(
      'the chart installs a configuration with haproxy.cfg only if it has spec.extends; add that, or use rendergate manifests --config',
    );
  const { mode, ...limits } = admission ?? {};
  // The default would override the shipped-current of another values file.
  const config = filled({ extends: base === SHIPPED ? undefined : base, admission: limits, ...sections });
  return writeYaml(filled({ admission: mode && { mode }, extraContext, config }));
}

/** An empty section changes nothing in a document, but as a null in values it would remove that of another file. */
function filled(sections: Readonly<Record<string, object | string | null | undefined>>): object {
  return Object.fromEntries(Object.entries(sections).filter(([, value]) => Object.keys(value ?? {}).length > 0));
}
