import type { RenderConfig } from '../config/render-config.js';

/** The directory of the credentials that `spec.http.origins` names. */
export const CREDENTIALS_FOLDER = '/etc/rendergate/credentials';
const SECRET = 'rendergate-credentials';

/** The Secret with one key for each credentials file. The operator creates it. */
export function credentialsVolume(config: RenderConfig): object[] {
  return hasCredentials(config) ? [{ name: 'credentials', secret: { secretName: SECRET, optional: true } }] : [];
}

export function credentialsMount(config: RenderConfig): object[] {
  return hasCredentials(config) ? [{ name: 'credentials', mountPath: CREDENTIALS_FOLDER, readOnly: true }] : [];
}

function hasCredentials({ http }: RenderConfig): boolean {
  return Object.values(http?.origins ?? {}).some(({ credentials }) => credentials !== undefined);
}

/** The ports of the origins that templates may fetch. The server itself restricts the hosts. */
export function portsOfOrigins({ http }: RenderConfig): readonly number[] {
  const ports = Object.keys(http?.origins ?? {}).map((origin) => {
    const { port, protocol } = new URL(origin);
    return port === '' ? (protocol === 'https:' ? 443 : 80) : Number(port);
  });
  return [...new Set(ports)].sort((a, b) => a - b);
}
