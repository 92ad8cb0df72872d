import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { NAME } from '../../install/manifest.js';
import { readState, writeState } from '../../reconcile/state-file.js';
import { ownNamespace } from '../../util/own-namespace.js';
import { messageOf } from '../../util/system-error.js';
import type { LeaderFlags, LeaderTasks } from '../leader-tasks.js';
import type { PublishFlags } from '../startup/open-publishing.js';
import { CONFIG_SOURCE, type ConfigSource, parseConfigSource, type SourcedConfig } from './config-source.js';

interface Storage {
  /** Undefined if nothing is stored, or it cannot be read now. Never rejects. */
  read(): Promise<unknown>;
  write(source: ConfigSource): void;
}

const READ_MS = 10_000;

/** The last configuration that came into use, kept for a replica whose own is refused at start. */
export class AcceptedConfig {
  constructor(
    private readonly storage: Storage,
    private readonly log: Pick<Logger, 'warn'>,
  ) {}

  /** Undefined if there is none, if this release cannot load it, or if it is `except`. Never rejects. */
  async load(except?: ConfigSource): Promise<SourcedConfig | undefined> {
    const stored = await this.storage.read();
    if (stored === undefined || isDeepStrictEqual(stored, except)) return undefined;
    try {
      const source = CONFIG_SOURCE.safeParse(stored).data;
      if (source === undefined) throw new Error('its format is unknown');
      return { source, config: parseConfigSource(source) };
    } catch (error) {
      const effect = 'there is no fallback if the current configuration is refused';
      this.log.warn({ problem: messageOf(error), effect }, 'the last accepted RenderConfig cannot be loaded');
      return undefined;
    }
  }

  save(source: ConfigSource): void {
    this.storage.write(source);
  }
}

/** Replicas share a Secret, which the leader writes. A single server uses its output directory. */
export async function openAcceptedConfig(
  flags: LeaderFlags & PublishFlags,
  client: ApiClient | undefined,
  leaderTasks: Pick<LeaderTasks, 'eachTerm'>,
  log: Logger,
): Promise<AcceptedConfig> {
  if (client === undefined || flags.leaderElect !== true) {
    const file = join(flags.output, 'accepted-config.json');
    const read = (): Promise<unknown> => Promise.resolve(readState(file, log));
    return new AcceptedConfig({ read, write: (source) => void writeState(file, source, log) }, log);
  }
  // Beside the published Secrets, because the Role of every release allows get, create and update there.
  const { namespace = ownNamespace(flags.namespace), name = NAME } = flags.publishSecret ?? {};
  const { SharedRecord } = await import('../../cluster/leader/shared-record.js');
  const record = new SharedRecord<unknown>({
    ...{ client, namespace, log, name: `${name}-accepted-config` },
    ...{ title: 'the last accepted RenderConfig', replaces: true },
  });
  let own: ConfigSource | undefined;
  leaderTasks.eachTerm((term) => {
    void record.lead(term);
    if (own !== undefined) record.set(own, true);
  });
  const read = async (): Promise<unknown> => {
    await record.read(AbortSignal.timeout(READ_MS));
    return record.value;
  };
  return new AcceptedConfig({ read, write: (source) => record.set((own = source), true) }, log);
}
