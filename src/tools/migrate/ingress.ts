import type { ObjectChange } from '../../render/protocol/objects.js';
import { valuesAt } from '../../store/json-path.js';
import { isRecord } from '../../util/is-record.js';

export const NGINX_PREFIX = 'nginx.ingress.kubernetes.io/';

/** Reads an Ingress that may not match its schema. */
export class IngressFields {
  readonly annotations: ReadonlyMap<string, string>;
  readonly #object: unknown;

  /** @param defaults The annotations that apply unless the Ingress sets them. */
  constructor(
    { text = '{}' }: Pick<ObjectChange, 'text'>,
    private readonly defaults: Readonly<Record<string, unknown>> = {},
  ) {
    this.#object = JSON.parse(text);
    this.annotations = stringsAt(this.#object, 'metadata', 'annotations');
  }

  /** The value of an ingress-nginx annotation, or of its default. */
  get(name: string): string | undefined {
    const value = this.annotations.get(NGINX_PREFIX + name) ?? this.defaults[NGINX_PREFIX + name];
    return typeof value === 'string' ? value.trim() : undefined;
  }

  has(...names: readonly string[]): boolean {
    return names.some((name) => Boolean(this.get(name)));
  }

  /** Whether a snippet gives the response header a value. */
  setsHeader(name: string): boolean {
    const snippets = `${this.get('configuration-snippet')}\n${this.get('server-snippet')}`;
    // more_set_headers takes several quoted headers, and needs no colon after a name.
    const headers = snippets
      .replaceAll(/^[^\S\r\n]*#.*/gm, '')
      .matchAll(/add_header\s+["']?([\w-]+)|["']([\w-]+)[: ]+[^ "']/g);
    return [...headers].some(([, added, set]) => (added ?? set)?.toLowerCase() === name.toLowerCase());
  }

  get rules(): readonly { readonly host: unknown; readonly paths: readonly unknown[] }[] {
    return listAt(this.#object, 'spec', 'rules').map((rule) => ({
      host: valuesAt(rule, ['host'])[0],
      paths: listAt(rule, 'http', 'paths'),
    }));
  }

  /** The host of each rule, which can be empty, with the paths that lead to a Service. */
  get hosts(): readonly { readonly host: string; readonly paths: readonly string[] }[] {
    return this.rules.map(({ host, paths }) => ({
      host: typeof host === 'string' ? host.toLowerCase() : '',
      paths: paths.filter((path) => serviceAt(path, 'backend')).map((path) => stringsAt(path).get('path') || '/'),
    }));
  }

  get services(): readonly string[] {
    const ofPaths = this.rules.flatMap(({ paths }) => paths.map((path) => serviceAt(path, 'backend')));
    return [...ofPaths, serviceAt(this.#object, 'spec', 'defaultBackend')];
  }

  get tls(): readonly { readonly hosts: readonly unknown[]; readonly secretName: string }[] {
    return listAt(this.#object, 'spec', 'tls').map((entry) => ({
      hosts: listAt(entry, 'hosts'),
      secretName: stringsAt(entry).get('secretName') ?? '',
    }));
  }

  get created(): string {
    return stringsAt(this.#object, 'metadata').get('creationTimestamp') ?? '';
  }

  /** Whether ingress-nginx answers "/" for the Ingress, even if none of its paths matches. */
  get answersOtherPaths(): boolean {
    return (
      this.has('permanent-redirect', 'temporal-redirect') ||
      /^\/./.test(this.get('app-root') ?? '') ||
      serviceAt(this.#object, 'spec', 'defaultBackend') !== ''
    );
  }
}

function serviceAt(object: unknown, ...backend: string[]): string {
  return stringsAt(object, ...backend, 'service').get('name') ?? '';
}

export function listAt(object: unknown, ...path: string[]): readonly unknown[] {
  const [value] = valuesAt(object, path);
  return Array.isArray(value) ? value : [];
}

/** A mapping, with numbers and booleans as text. */
export function stringsAt(object: unknown, ...path: string[]): Map<string, string> {
  const [mapping] = valuesAt(object, path);
  const entries = Object.entries(isRecord(mapping) ? mapping : {}).filter(([, value]) => value !== null);
  return new Map(entries.map(([key, value]) => [key, typeof value === 'string' ? value : JSON.stringify(value)]));
}

/** The spellings of Go's strconv.ParseBool, which ingress-nginx uses. Undefined for any other text. */
export function booleanOf(value: string | undefined): boolean | undefined {
  if (/^(1|t|T|TRUE|true|True)$/.test(value ?? '')) return true;
  return /^(0|f|F|FALSE|false|False)$/.test(value ?? '') ? false : undefined;
}

/** The bytes of an NGINX size, such as 16k. */
export function bytesOf(value: string): number | undefined {
  const [, number, unit = ''] = /^(\d{1,12})([kmg]?)$/i.exec(value) ?? [];
  return number === undefined ? undefined : Number(number) * 1024 ** ['', 'k', 'm', 'g'].indexOf(unit.toLowerCase());
}
