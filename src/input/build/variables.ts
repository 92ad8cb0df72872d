import { entriesOf } from '../../config/schema/schema-issues.js';
import { isRecord } from '../../util/is-record.js';
import type { InputObject } from '../input-object.js';
import { titleOf } from '../summary.js';
import type { Unevaluated } from '../unevaluated.js';
import { BuildError, kindAffectsTraffic, valueOf, withValue } from './build.js';
import { digestOf } from './helm/template.js';
import { at, parseValues } from './helm/values.js';

/** The values of Flux's variables. Undefined for a variable that is set, but secret. */
export type Variables = ReadonlyMap<string, string | undefined>;

/** `${NAME}` with an optional operation, such as `:=default`, or the escape `$${`. */
const VARIABLE = /\$\$\{|\$\{([A-Za-z_]\w*)\b((?:[^{}]|\{[^{}]*\}){0,1000})\}/g;
const MAX_GROWTH = 2 ** 22;

/**
 * Substitutes as Flux does, with placeholders for unknown values. Without `variables`, only names in upper case count,
 * because NGINX writes its own variables in the same way. Throws BuildError.
 * @param undefinedNames Given if there are no other variables. It gets the names that Flux replaces with nothing.
 */
export function substitute(object: InputObject, variables?: Variables, undefinedNames?: Set<string>): InputObject {
  if (!object.text.includes('${') || isDisabled(object) || (object.isSubstituted && !variables)) return object;
  const placeholders = new Set(object.placeholders);
  let growth = 0;

  const expand = (text: string, field: string): string =>
    text.replace(VARIABLE, (match, name: string | undefined, operation: string, offset: number) => {
      if (name === undefined) return variables === undefined ? match : '${';
      if (variables === undefined && /[a-z]/.test(name)) return match;
      const value = variables?.get(name);
      const isSecret = value === undefined && variables?.has(name) === true;
      const fallback = /^:?[-=](.*)/s.exec(operation)?.[1];
      if (fallback !== undefined && !value && !isSecret) return expand(fallback, field);
      if ((growth += value?.length ?? 0) > MAX_GROWTH) throw new BuildError('its variables are too large', object.text);
      if (value !== undefined && (operation === '' || fallback !== undefined)) return value;
      if (undefinedNames !== undefined && variables?.has(name) === false) {
        if (kindAffectsTraffic(object.kind)) undefinedNames.add(name);
        return '';
      }
      placeholders.add(name);
      return placeholder(name, field, text.slice(Math.max(0, offset - 1), offset), text.charAt(offset + match.length));
    });

  const visit = (value: unknown, field: string, isText: boolean): unknown => {
    if (Array.isArray(value)) return value.map((item) => visit(item, field, isText));
    if (isRecord(value)) {
      const holdsText = isText || /^(?:annotations|labels|data|stringData|substitute)$/.test(field);
      const entries = Object.entries(value).map(([key, item]) => [
        expand(key, ''),
        visit(item, key === 'value' ? field : key, holdsText),
      ]);
      return Object.fromEntries(entries);
    }
    if (typeof value !== 'string' || !value.includes('${')) return value;
    const text = expand(value, field);
    // Flux substitutes in YAML text, where a value that is one variable has no quotes.
    const isYaml = !isText && /^\$\{[^\n]*\}$/.test(value) && /^(?:[1-9]\d*|0|true|false|[["'{].*)$/.test(text);
    return isYaml ? (at(parseValues(`value: ${text}`), 'value') ?? text) : text;
  };

  const result = withValue(object, visit(valueOf(object), '', false));
  return placeholders.size === 0 ? result : { ...result, placeholders: [...placeholders] };
}

/** The ConfigMaps and Secrets that may hold the values of placeholders, though nothing in the input says so. */
export function possibleValues(objects: readonly InputObject[], names: ReadonlySet<string>): readonly Unevaluated[] {
  return objects
    .filter(({ kind }) => kind === 'ConfigMap' || kind === 'Secret')
    .flatMap((object) =>
      entriesOf(at(JSON.parse(object.text), 'data'))
        .filter(([name]) => names.has(name))
        .map(([name, content]) => ({
          subject: `${titleOf(object)}, key ${name}`,
          reason: 'it may be the value of a variable; choose a path that has the Flux Kustomization',
          content,
        })),
    );
}

export function variablesIn({ text, isSubstituted }: InputObject): readonly string[] {
  if (isSubstituted) return [];
  return [...text.matchAll(/\$\{([A-Z_][A-Z\d_]*)/g)].map(([, name = '']) => name);
}

function isDisabled(object: InputObject): boolean {
  return ['labels', 'annotations']
    .flatMap((field) => entriesOf(at(valueOf(object), `metadata.${field}`)))
    .some(([name, value]) => name === 'kustomize.toolkit.fluxcd.io/substitute' && value === 'disabled');
}

const namesByAddress = new Map<string, string>();

/** Puts the variables back in place of their addresses, which a reader would take for a real allow list. */
export function withVariableNames(report: string): string {
  return report.replace(/(198\.18\.\d+\.\d+)(?:\/32)?/g, (all, address: string) =>
    namesByAddress.has(address) ? `\${${namesByAddress.get(address)}}` : all,
  );
}

/** A value that depends only on the variable's name, and has the form that the field's name suggests. */
function placeholder(name: string, field: string, before: string, after: string): string {
  const hash = parseInt(digestOf(name).slice(0, 4), 16);
  const address = `198.18.${hash >> 8}.${hash & 255}`;
  namesByAddress.set(address, name);
  if (/source-range|(?:allow|deny|white|black)-?list|cidr|sourceRange/i.test(field))
    return before === '/' ? '32' : after === '/' ? address : `${address}/32`;
  if (/(?:^ip|IP|[aA]ddresse)s?$/.test(field)) return address;
  if (/(?:^port|Port|^number)$/.test(field) || (before === ':' && /PORT/i.test(name)))
    return String(10_000 + (hash % 20_000));
  if (/weight$|replicas$|timeout|-size$|limit-|max-age$/i.test(field)) return String(1 + (hash % 100));
  if (/(?:ssl-redirect|use-regex|passthrough|canary|\/enable-[\w-]+)$/.test(field)) return 'true';
  const label = `var-${name.toLowerCase().replaceAll('_', '-')}`.slice(0, 40).replace(/-+$/, '');
  if (before !== '') return label;
  return /^path$|app-root$|rewrite-target$/.test(field)
    ? `/${label}`
    : /(?:url|signin|redirect|origin)$/.test(field)
      ? `https://${label}`
      : label;
}
