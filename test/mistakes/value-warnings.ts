import { parseCheckedObject } from '../../src/app/load.js';
import { documentOfValues } from '../../src/install/installed-config.js';
import { valueWarnings } from '../../src/install/value-warnings.js';
import { parseValues } from '../../src/install/values.js';

/** What `manifests` warns of in chart values, given as a mapping or as YAML. */
export function warningsOfValues(values): string[] {
  const text = typeof values === 'string' ? values : JSON.stringify(values);
  const parsed = parseValues([{ name: 'values.yaml', text }]);
  const config = parseCheckedObject(documentOfValues(parsed, { fullname: 'rendergate', namespace: 'rendergate' }));
  return [...(config.warnings ?? []), ...valueWarnings(config, parsed)];
}
