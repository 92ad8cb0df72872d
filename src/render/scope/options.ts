import { readExpression } from './expressions.js';
import { type FileRole, keywords, type References, VARIABLE } from './references.js';

/** Options of `server` lines and crt-list entries that take no value and refer to nothing. */
const FLAGS = keywords(`
  agent-check allow-0rtt backup check check-send-proxy check-ssl disabled enabled force-tlsv12 force-tlsv13 no-backup
  no-ca-names no-check no-check-ssl no-send-proxy no-send-proxy-v2 no-ssl no-ssl-reuse no-sslv3 no-tls-tickets no-tlsv10
  no-tlsv11 no-tlsv12 no-tlsv13 non-stick send-proxy send-proxy-v2 send-proxy-v2-ssl send-proxy-v2-ssl-cn ssl ssl-reuse
  stick tfo`);

/** Options with one literal value. A server's id has to be unique only in its backend. */
const LITERALS = keywords(`
  addr agent-addr agent-inter agent-port agent-send alpn check-alpn check-proto check-sni ciphers ciphersuites cookie
  curves downinter ecdhe error-limit fall fastinter hash-key id init-addr inter max-reuse maxconn maxqueue minconn npn
  observe on-error on-marked-down on-marked-up pool-low-conn pool-max-conn pool-purge-delay port proto proxy-v2-options
  resolve-net resolve-opts resolve-prefer rise sigalgs slowstart ssl-max-ver ssl-min-ver verify verifyhost weight ws`);

const FILES: ReadonlyMap<string, FileRole> = new Map([
  ['ca-file', 'content'],
  ['ca-verify-file', 'content'],
  ['crl-file', 'content'],
  ['crt', 'certificate'],
  ['crt-list', 'crt-list'],
]);

/** Reads the options of a server or a crt-list entry. */
export function readOptions(words: readonly string[], into: References): void {
  for (let at = 0; at < words.length; at++) {
    const option = words[at] ?? '';
    const role = FILES.get(option);
    if (option === 'check' || option === 'agent-check') into.descriptors++;
    if (role !== undefined) into.file(words[++at], role);
    else if (option === 'resolvers' || option === 'track') into.name(words[++at]);
    else if (option === 'sni') readExpression(words[++at], into);
    else if (option === 'guid') into.define(`guid ${words[++at]}`);
    else if (LITERALS.has(option)) at++;
    else if (!FLAGS.has(option)) into.unknown();
  }
}

/** Every check has all `bind` lines, so only their files have to be understood. */
export function readBind(words: readonly string[], into: References): void {
  for (let at = 2; at < words.length; at++) {
    const option = words[at] ?? '';
    const role = FILES.get(option);
    if (option === 'name') at++;
    else if (role === undefined) into.mention([option]);
    else into.file(words[++at], role);
  }
}

/** Reads `certificate [options] filters`. A crt-list has no quotes, escapes or trailing comments. */
export function readCrtListEntry(line: string, into: References): void {
  const entry = /^\s*([^\s[\]]+)(?:\s*\[([^[\]]*)\][^[\]]*|\s[^[\]]*)?$/.exec(line);
  if (entry === null || line.includes(VARIABLE)) return into.unknown();
  into.file(entry[1], 'certificate');
  readOptions(entry[2]?.match(/\S+/g) ?? [], into);
}
