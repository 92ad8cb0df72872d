/** The host and the wildcards that include it, the most specific first. */
export function patternsOf(host: string): ReadonlySet<string> {
  return new Set([host, ...[...host.matchAll(/\./g)].map(({ index }) => `*${host.slice(index)}`), '*']);
}

/** The same for wildcards that cover one label. */
export function singleLabelPatternsOf(host: string): readonly string[] {
  return [host, host.replace(/^[^.]+/, '*'), '*'];
}

/** Whether a name, or a wildcard for any number of labels, includes another. */
export function includesHost(pattern: string, host: string): boolean {
  return pattern.startsWith('*') ? host.endsWith(pattern.slice(1)) : host === pattern;
}
