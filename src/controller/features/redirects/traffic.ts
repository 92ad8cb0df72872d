import type { TrafficAction } from 'rendergate';
import { rewriteTitles } from '../rewrites/traffic.js';
import type { Redirect } from './model.js';

/** The variables of a redirect's URL, as annotations spell them. */
const VARIABLES: Record<string, string> = {
  pathq: '$request_uri',
  path: '$uri',
  query: '$args',
  'query,regsub(.+,?)': '$is_args',
  'var(txn.host)': '$host',
  'req.hdr(host)': '$host',
  'req.hdr(x-forwarded-proto)': '$scheme',
};

export function redirectAction({ code, url, onlyRoot, change }: Redirect): TrafficAction {
  const description = `${code} redirect to `;
  if (url) {
    const unquoted = url.toString().replace(/'\\''|'/g, (quote) => (quote === "'" ? '' : "'"));
    const location = unquoted.replace(/%%|%\[([^\]]*)\]/g, (all, name?: string) =>
      name ? (VARIABLES[name] ?? all) : '%',
    );
    return { description: description + location, status: code, location, path: onlyRoot && '/' };
  }
  const { scheme = '$scheme', hostname = '$host', port, path } = change;
  const rest = path ? ` with ${rewriteTitles(path).join()}` : '$request_uri';
  const origin = `${scheme}://${hostname}${port ? `:${port}` : ''}`;
  // A new prefix is the target of a request for the old one.
  const target = path && 'value' in path ? path.value || '/' : '$request_uri';
  const location = `${origin}${change.scheme || port ? '' : ':$server_port'}${target}`;
  return { description: description + origin + rest, status: code, location };
}
