/** The host and the wildcards that include it, the most specific first. */
export function patternsOf(host: string): ReadonlySet<string> {
  return new Set([host, ...[...host.matchAll(/\./g)].map(({ index }) => `*${host.slice(index)}`), '*']);
}

/** The same for wildcards that cover one label. */
export function singleLabelPatternsOf(host: string): readonly string[] {
  return [host, host.replace(/^[^.]+/, '*'), '*'];
}
