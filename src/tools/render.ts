import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { loadServedResources } from '../input/resources.js';
import { warn } from '../input/summary.js';
import { refLabel } from '../render/protocol/keys.js';
import type { FlatFile } from '../render/protocol/outputs.js';
import type { InputOptions } from '../input/options.js';
import { loadCommandConfig } from './command-config.js';
import type { Engine } from './offline/engine.js';
import { withEngine } from './offline/with-engine.js';
import { openFolder } from '../app/startup/open-folder.js';
import { fileMode } from '../util/userlist-passwords.js';

export interface RenderOptions extends InputOptions {
  readonly output: string;
}

/** What `-o` takes in kubectl and in the other commands. */
const FORMAT_NAMES: readonly string[] = ['json', 'yaml', 'text', 'wide', 'name', '-'];

/**
 * Exit code 0 written and checked, 1 an object or a manifest file had to be left out or the checker refuses the files, 2 written
 * but not checked.
 */
export async function render(options: RenderOptions): Promise<void> {
  if (FORMAT_NAMES.includes(options.output))
    warn(
      `-o names a folder here, so the files are written to ./${options.output}/; for a report, run rendergate routes -o json`,
    );
  openFolder('--output', options.output);
  const { config } = await loadCommandConfig(options);
  const { cluster, summary } = loadServedResources(options, config);
  const code = await withEngine({ ...options, config, cluster, muted: ['object quarantined'] }, (engine) =>
    writeRender(options.output, engine),
  );
  summary.print();
  process.exitCode = Math.max(code, summary.has('unreadable', 'omitted') ? 1 : 0);
}

async function writeRender(directory: string, engine: Engine): Promise<number> {
  const { host, problem, result } = engine;
  if (result === 'failed') return notRendered(problem ?? 'the render failed');
  const reply = await engine.render();
  if (reply.kind === 'stopped') return notRendered(reply.message);
  if (reply.kind === 'failed') return notRendered(reply.faults.map((fault) => fault.reason).join('; '));
  const files = await host.request('files', { render: reply.render, all: true });
  for (const file of files) writeFile(directory, file);
  process.stdout.write(`${files.length} files written to ${directory}\n`);
  const { events } = result === 'refused' ? await host.request('effects', { render: reply.render }) : engine;
  for (const { type, message } of events) if (type === 'Warning') warn(message);
  for (const entry of reply.quarantined)
    process.stderr.write(`warning: ${refLabel(entry)} is left out: ${entry.reason}\n`);
  if (result === 'refused') {
    process.stderr.write(`error: the files can't be used: ${problem}\n`);
    return 1;
  }
  if (problem !== undefined) {
    process.stderr.write(`warning: the files are not checked: ${problem}\n`);
    return 2;
  }
  return reply.quarantined.length === 0 ? 0 : 1;
}

function notRendered(why: string): number {
  process.stderr.write(`error: nothing was rendered: ${why}\n`);
  return 1;
}

function writeFile(directory: string, file: FlatFile): void {
  const path = join(directory, file.name);
  mkdirSync(dirname(path), { recursive: true });
  const mode = fileMode(file.sensitive, file.text);
  writeFileSync(path, file.text, { mode });
  // Overwriting a file keeps its old mode.
  chmodSync(path, mode);
}
