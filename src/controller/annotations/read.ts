import { fail, type Fault, type Rejection } from 'rendergate';
import { hasControlCharacter } from '../common/fields.js';
import { annotationPath, type Instance, LACKS_PREREQUISITE, rejectAccessRule, warn } from '../common/instance.js';
import type { Annotations } from '../common/kubernetes.js';
import { FEATURES } from '../features/table.js';
import { isAcknowledged } from '../foreign-policies/acknowledged.js';
import type { Annotation, NginxAnnotation, ParseContext } from '../values/annotation.js';
import { parseNetworks } from '../values/basic.js';
import { migratedIngress } from '../values/migration.js';
import { isOwn, NGINX_PREFIX, PREFIX } from '../values/prefixes.js';
import { isForeign, reportForeign } from './foreign.js';
import type { Settings } from './table.js';

/** The former prefix of ingress-nginx. Charts still repeat annotations under it. */
const OLD_NGINX_PREFIX = 'ingress.kubernetes.io/';

export interface Inheriting {
  /** Default access rules that the object does not override. They are read under either name, whatever its class. */
  inherited?: Record<string, string> | undefined;
}

/**
 * Parses the annotations of an Ingress. A setting is undefined if its annotation is not set.
 * `blocked` means that an access rule cannot be enforced, so all requests must be refused.
 * @param nginx Whether the class opts in to ingress-nginx compatibility.
 */
export function readAnnotations(instance: Instance & Inheriting, nginx = false): Settings {
  const annotations = instance.item.metadata.annotations ?? {};
  const settings: Settings & Record<string, unknown> = nginx ? { nginx } : {};
  const keys = Object.keys(annotations).filter((key) => annotations[key] !== null && (isOwn(key) || isForeign(key)));
  const { inherited } = instance;
  if (keys.length === 0 && !inherited) return settings;

  const matches = matchRows(annotations, keys, nginx);
  const unmatched = keys.filter(
    (key) => !matches.some((match) => match.key === key) && !isAcknowledged(key, annotations),
  );
  if (reportForeign(instance, unmatched.filter(isForeign))) settings.blocked = true;

  // A canary is served with the rules of its main Ingress.
  const isCanary = matches.some(({ setting, value }) => setting === 'canary' && String(value).trim() === 'true');
  if (inherited && !isCanary) matches.push(...matchRows(inherited, Object.keys(inherited), true));

  const { migrationReport } = instance.extraContext;
  const rejections: Rejection[] = [];
  for (const { setting, row, key, value, overriddenBy } of matches) {
    if (overriddenBy) {
      if (annotations[key] === annotations[overriddenBy]) continue;
      warn(instance, 'AnnotationOverridden', `${key} is overridden by ${overriddenBy}`, {
        differs: !overriddenBy.startsWith(NGINX_PREFIX),
        annotation: key,
      });
      continue;
    }
    if (row.requires && !matches.some((match) => row.requires?.includes(match.ownName))) {
      const message = `${key} has no effect without ${row.requires.join(' or ')}`;
      warn(instance, 'AnnotationIgnored', message, { ...LACKS_PREREQUISITE, annotation: key });
    }
    try {
      settings[setting] = parseAnnotation(instance, row, key, value);
      if (migrationReport && row.difference) reportDifference(instance, row, key);
    } catch (error) {
      const { reason, given, expected = row.expected, fix = exampleFix(row) } = error as Fault;
      if (reason === undefined) throw error;
      rejections.push({ field: annotationPath(key), reason, value: given, expected, fix });
    }
  }
  const [first, ...others] = rejections;
  if (!first) return settings;

  const also = [...others, ...foreseenRefusals(matches, settings)];
  // An invalid value normally quarantines a stored Ingress, which would take its access rules out of force.
  const failsClosed = settings.blocked || migrationReport || matches.some(({ row }) => row.access);
  if (!failsClosed) fail(first.field, first.reason, { ...first, also });
  for (const { field, reason, ...details } of [first, ...also]) rejectAccessRule(instance, field, reason, details);
  settings.blocked = true;
  return settings;
}

/** The instance with only the annotations that apply to its kind. */
export function withOnlyAnnotations(instance: Instance, applies: (key: string) => boolean): Instance {
  const { metadata } = instance.item;
  const annotations = Object.fromEntries(Object.entries(metadata.annotations ?? {}).filter(([key]) => applies(key)));
  return { ...instance, item: { ...instance.item, metadata: { ...metadata, annotations } } };
}

/** HAProxy does not see an object that is rejected here, so its author would learn of these only in a second attempt. */
function foreseenRefusals(matches: RowMatch[], settings: Record<string, unknown>): Rejection[] {
  return matches.flatMap(({ setting, row, key, overriddenBy }) => {
    const value = settings[setting];
    const reason = value !== undefined && !overriddenBy && row.foreseeRefusal?.(value);
    return reason ? { field: annotationPath(key), reason, value, expected: row.expected, fix: exampleFix(row) } : [];
  });
}

function exampleFix({ example }: Annotation): string {
  return `use a value such as '${example}', or remove the annotation`;
}

interface RowMatch {
  setting: string;
  /** The row's name under rendergate's prefix. */
  ownName: string;
  row: Annotation & Pick<NginxAnnotation, 'difference' | 'isNoticeable'>;
  key: string;
  value: unknown;
  overriddenBy?: string | undefined;
}

/** Finds the rows for these keys, in table order. The first key of a row overrides its others. */
function matchRows(annotations: Annotations, keys: string[], nginx: boolean): RowMatch[] {
  const ownNames = namesUnder(PREFIX, keys);
  const nginxNames = namesUnder(NGINX_PREFIX, nginx ? keys : []);
  if (ownNames.size + nginxNames.size === 0) return [];
  const oldNames = namesUnder(OLD_NGINX_PREFIX, nginx ? keys : []);
  const matches: RowMatch[] = [];
  const addMatches = (setting: string, row: Annotation): void => {
    const first = matches.length;
    if (ownNames.has(row.name) && !row.isNginxOnly)
      matches.push({ setting, ownName: row.name, row, key: PREFIX + row.name, value: annotations[PREFIX + row.name] });
    const addNginx = (prefix: string, name: string): void => {
      const overriddenBy = matches[first]?.key;
      matches.push({
        setting,
        ownName: row.name,
        row: { ...row, ...row.nginx, name },
        key: prefix + name,
        value: annotations[prefix + name],
        overriddenBy,
      });
    };
    const names = row.nginx?.names ?? [];
    const given = names.filter((name) => nginxNames.has(name));
    // ingress-nginx takes an empty value as not set, except that an empty source range refuses all requests.
    const filled = given.filter((name) => String(annotations[NGINX_PREFIX + name]).trim() !== '');
    const refusesEmpty = row.access && row.parse === parseNetworks;
    for (const name of filled.length === 0 && refusesEmpty ? given : filled) addNginx(NGINX_PREFIX, name);
    if (matches.length === first) return;
    for (const name of names) if (oldNames.has(name)) addNginx(OLD_NGINX_PREFIX, name);
  };
  for (const { annotations: rows } of FEATURES) {
    for (const setting in rows) {
      const row = rows[setting];
      if (row && (nginxNames.size > 0 || ownNames.has(row.name))) addMatches(setting, row);
    }
  }
  return matches;
}

function namesUnder(prefix: string, keys: string[]): Set<string> {
  return new Set(keys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length)));
}

function parseAnnotation(instance: Instance, row: Annotation, key: string, value: unknown): unknown {
  const { name, parse, multiline, expected } = row;
  const field = annotationPath(key);
  const fix = exampleFix(row);
  const context: ParseContext = {
    name,
    field,
    nginx: key.startsWith(NGINX_PREFIX),
    extraContext: instance.extraContext,
    reject: (reason, details) => fail(field, reason, { value, expected, fix, ...details }),
    warn: (reason, message, compatibility) => warn(instance, reason, message, compatibility),
  };
  if (typeof value !== 'string') context.reject('must be a string; put the value in quotes');
  if (multiline) return parse(value, context);
  if (value.trim() === '') context.reject('is empty');
  // Lists are often written on several lines, and a YAML block ends with a line break.
  const line = context.nginx ? value.replace(/[ \t\r\n]+/g, (gap) => (/[^ ]/.test(gap) ? ' ' : gap)) : value;
  if (hasControlCharacter(line)) {
    context.reject('contains a line break or a control character', {
      fix: 'write the value as one line of plain text',
    });
  }
  return parse(line.trim(), context);
}

function reportDifference(
  instance: Instance,
  { name, difference, isNoticeable = true }: RowMatch['row'],
  key: string,
): void {
  const ingress = migratedIngress(instance);
  const differs = typeof isNoticeable === 'boolean' ? isNoticeable : isNoticeable(ingress.get(name), ingress);
  warn(instance, 'AnnotationDiffers', `${key}: ${difference}`, { differs, annotation: key });
}
