import { fieldsWithDefaults, type ValueSchema } from '../../src/install/default-values.js';
import { inline } from './chart-yaml.js';

/** The chart's values.yaml: each default below its title and description. */
export function valuesFile(root: ValueSchema): string {
  const head = '# Defaults of both `helm install` and `rendergate manifests --values FILE`.';
  const sections = fieldsWithDefaults(root).map(([name, schema]) => linesOf(name, schema).join('\n'));
  return `${[head, ...sections].join('\n\n')}\n`;
}

function linesOf(name: string, schema: ValueSchema): string[] {
  const comments = [schema.title, schema.description].flatMap((text = '') => commentOf(text));
  const fields = fieldsWithDefaults(schema).flatMap(([key, field]) => linesOf(key, field));
  if (fields.length === 0) return [...comments, `${name}: ${inline(schema.default)}`];
  return [...comments, `${name}:`, ...fields.map((line) => `  ${line}`)];
}

/** Wraps the Markdown of the reference page, and turns its links into paths. */
function commentOf(markdown: string): string[] {
  const text = markdown.replaceAll(/\[([^\]]+)\]\(([^)]+)\)/g, (_link, label: string, target: string) => {
    const path = target.startsWith('../') ? target.slice(3) : `reference/${target}`;
    return `${label} (docs/${path})`;
  });
  return (text.match(/\S.{0,111}(?=\s|$)|\S+/g) ?? []).map((line) => `# ${line}`);
}
