import { isIPv4, isIPv6 } from 'node:net';
import { keywordsOf, wordSet } from '../../haproxy/keywords.js';
import { ReloadRequired } from './command.js';
import { isServerLine, type Line, linesOf, type Section } from './sections.js';

export interface Server {
  readonly address: string;
  /** Includes the options of `default-server`, which HAProxy does not apply to dynamic servers. */
  readonly words: readonly string[];
}

export interface Backend {
  readonly servers: ReadonlyMap<string, Server>;
  /** The algorithm accepts neither new servers nor other weights. */
  readonly isStatic: boolean;
  /** The algorithm chooses by server id, which is the position in the file unless the server has an `id`. */
  readonly usesIds: boolean;
  readonly hasDynamicCookies: boolean;
}

/** The argument of each keyword, or undefined for a flag. */
export type ServerOptions = Map<string, string | undefined>;

const FLAGS = keywordsOf('serverFlag', 'dynamic');
const WITH_ARGUMENT = keywordsOf('serverOption', 'dynamic');
const DNS_OPTIONS = keywordsOf('serverOption', 'dns');
const NEGATIONS: ReadonlyMap<string, string> = new Map([
  ['enabled', 'disabled'],
  ['no-check', 'check'],
  ['no-ssl', 'ssl'],
]);
const SERVER_SETTINGS = wordSet('balance hash-type cookie default-server');

export function parseBackend(section: Section, inherited: readonly Line[]): Backend {
  const servers = new Map<string, Server>();
  const defaults: string[] = [];
  const settings = new Map<string, readonly string[]>();
  for (const line of [...inherited, ...linesOf(section)]) {
    const [keyword = '', ...rest] = line.words;
    if (isServerLine(line)) {
      const [name = '', address = '', ...words] = rest;
      if (servers.has(name)) throw new ReloadRequired('server', `backend ${section.name} repeats a server name`);
      servers.set(name, { address, words: [...defaults, ...words] });
    } else if (SERVER_SETTINGS.has(keyword)) {
      if (!line.literal)
        throw new ReloadRequired('server', `${keyword} of backend ${section.name} depends on HAProxy's environment`);
      if (keyword === 'default-server') defaults.push(...rest);
      else settings.set(keyword, rest);
    }
  }
  const algorithm = settings.get('balance')?.[0] ?? 'roundrobin';
  const isHash = !/^(roundrobin|static-rr|leastconn|first|random)\b/.test(algorithm);
  return {
    servers,
    isStatic: algorithm === 'static-rr' || (isHash && settings.get('hash-type')?.[0] !== 'consistent'),
    usesIds: isHash || algorithm === 'first',
    hasDynamicCookies: settings.get('cookie')?.includes('dynamic') ?? false,
  };
}

/** Undefined if the server has an option that rules out runtime updates. */
export function optionsOf({ words }: Server): ServerOptions | undefined {
  const options: ServerOptions = new Map();
  const rest = words.values();
  for (const word of rest) {
    const negated = NEGATIONS.get(word);
    if (negated !== undefined) options.delete(negated);
    else if (FLAGS.has(word) || word === 'backup') options.set(word, undefined);
    else if (WITH_ARGUMENT.has(word)) options.set(word, rest.next().value);
    else if (DNS_OPTIONS.has(word)) rest.next();
    else return undefined;
  }
  return options;
}

/** Undefined unless the address is an IP address with a fixed port. */
export function endpointOf({ address }: Server): { ip: string; port: string } | undefined {
  const [, ip = '', port = ''] = /^\[?([^\]]+)\]?:(\d+)$/.exec(address) ?? [];
  return isIPv4(ip) || isIPv6(ip) ? { ip, port } : undefined;
}
