import { connect } from 'node:net';
import pino, { type Logger } from 'pino';
import { parseDocument } from 'yaml';
import { LocalRunner } from '../check/local-runner.js';
import { configFileOf, loadConfig } from '../config/load-config.js';
import { parseConfigObject } from '../config/parse-config.js';
import { readOrThrow } from '../config/source/read-files.js';
import { type CheckSettings, ConfigError } from '../config/render-config.js';
import { valueAt } from '../config/schema/schema-issues.js';
import { API_VERSION, KIND, SHIPPED } from '../config/schema/schema.js';
import { startCheckerServer } from '../server/checker-server.js';
import { installShutdown } from '../server/shutdown.js';
import { referencesOf } from '../template/references.js';

export interface CheckerOptions {
  readonly socket: string;
  readonly config: string;
  readonly logLevel: string;
}

/**
 * Runs the checker in its own container (docs/internals/architecture.md#admission), so that a configuration which exploits
 * HAProxy finds no token, webhook key or other process. The command and the limits come from the checker's own
 * configuration.
 */
export async function checker(options: CheckerOptions): Promise<void> {
  const log = pino({ level: options.logLevel, base: null });
  const settings = checkSettings(options.config, log);
  const runner = new LocalRunner({ settings, startsAhead: true, log: (message, fields) => log.warn(fields, message) });
  const server = await startCheckerServer({ socket: options.socket, runner, settings, log });
  const [version = 'unknown', network] = await Promise.all([runner.probeVersion(), networkState()]);
  log.info({ socket: options.socket, version, network }, 'listening');
  installShutdown({ startDraining: () => undefined, propagationMs: 0, close: () => server.close() }, log);
}

/**
 * The server falls back on its last accepted configuration if the file is invalid, and needs a checker for that. So this
 * takes the file's `check` section if that part is valid, and the defaults otherwise. A missing file still throws.
 */
function checkSettings(path: string, log: Logger): CheckSettings {
  const text = readOrThrow(configFileOf(path));
  const only = (check: unknown): CheckSettings =>
    parseConfigObject({
      apiVersion: API_VERSION,
      kind: KIND,
      metadata: { name: 'checker' },
      spec: { extends: SHIPPED, check },
    }).check;
  try {
    // Mistakes in templates are the server's to report, but what they name decides which release is extended.
    const onlyReferences = Object.assign(() => [], { referencesOf });
    const { check, warnings = [] } = loadConfig(path, onlyReferences);
    for (const warning of warnings) log.warn(warning);
    return check;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const report = (effect: string): void =>
      log.error({ problem: error.message, effect }, 'the RenderConfig is invalid');
    try {
      const settings = only(valueAt(parseDocument(text).toJS(), ['spec', 'check']) ?? {});
      report('only its check section is used');
      return settings;
    } catch {
      report('the default check settings are used until the checker restarts');
      return only({});
    }
  }
}

/** `closed` under deploy/no-network.pl, which blocks even loopback. */
function networkState(): Promise<'open' | 'closed'> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port: 9 });
    socket.once('connect', () => {
      socket.destroy();
      resolve('open');
    });
    socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'EACCES' ? 'closed' : 'open'));
  });
}
