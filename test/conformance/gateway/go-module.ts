// The Go modules that go.mod pins. The go command downloads them and verifies them against go.sum.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../../support/project.js';

const API_MODULE = 'sigs.k8s.io/gateway-api';
export const SUITE_MODULE = `${API_MODULE}/conformance`;

/** Each release has a go.mod of its own. */
const RELEASES: Readonly<Record<string, Release>> = {
  '1.7': { directory: '.', echo: `${API_MODULE}-conformance-images/echo-basic` },
  '1.6': { directory: 'v1.6', echo: `${SUITE_MODULE}/echo-basic` },
};

interface Release {
  readonly directory: string;
  /** The package of the echo server. */
  readonly echo: string;
}

/** The release that the variable GATEWAY_API selects. */
export function gatewayRelease(): Release {
  const release = RELEASES[process.env['GATEWAY_API'] ?? '1.7'];
  if (release === undefined) throw new Error(`GATEWAY_API must be ${Object.keys(RELEASES).join(' or ')}`);
  return release;
}

/** Runs the go command beside go.mod, and returns its standard output. */
export function go(args: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  const release = gatewayRelease();
  const { status, stdout, stderr, error } = spawnSync('go', args, {
    cwd: join(PROJECT_ROOT, 'test/conformance/gateway', release.directory),
    encoding: 'utf8',
    env: { ...process.env, GOWORK: 'off', ...env },
  });
  if (error !== undefined)
    throw new Error(`The Gateway API's CRDs and tests need Go 1.27 or newer on the PATH (${error.message})`);
  if (status !== 0) throw new Error(`go ${args.join(' ')} failed:\n${stdout}${stderr}`);
  return stdout;
}

export function moduleDirectory(module: string): string {
  return (JSON.parse(go(['mod', 'download', '-json', module])) as { readonly Dir: string }).Dir;
}

export type Channel = 'standard' | 'experimental';

/** The directory of a channel's CRDs. The experimental one also has a kustomization.yaml. */
export function gatewayCrdDirectory(channel: Channel = 'standard'): string {
  return join(moduleDirectory(API_MODULE), 'config/crd', channel);
}
