import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Command, InvalidArgumentError, Option } from 'commander';
import { messageOf } from '../../src/util/system-error.js';
import { Random } from '../fuzz/random.js';
import { makeScratch } from '../support/scratch.js';
import { between, positive } from '../support/whole-number.js';
import { Campaign } from './campaign.js';
import { FAULTS, generateIncidents, type Incident, labelOf, parseIncident } from './faults.js';
import { startInstall } from './install.js';
import { Times } from './times.js';

interface Options {
  readonly seed: number;
  readonly singles: number;
  readonly pairs: number;
  readonly speed: string;
  readonly incident?: readonly Incident[];
  readonly isolated?: boolean;
}

/** The network has no way out, and every process ends with the first. */
const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

const options = new Command('npm run outage --')
  .description('Breaks parts of an install while Pods change, and judges what clients and operators see. Needs root.')
  .option('--seed <number>', 'chooses the failures, their timing and the changes of Pods', positive, 1)
  .option('--singles <count>', `incidents with one of the ${FAULTS.length} failures`, between(0, FAULTS.length), 2)
  .option('--pairs <count>', 'incidents with two failures', between(0, 500), 2)
  .option('--incident <failures...>', 'run these instead, such as leader:frozen+proxy-api:dropped', addIncident)
  .addOption(new Option('--speed <factor>', "divides the product's timers").choices(['1', '3']).default('3'))
  .addOption(new Option('--isolated').hideHelp())
  .parse()
  .opts<Options>();

process.exit(options.isolated === true && process.pid === 1 ? await runCampaign(options) : await runIsolated());

function addIncident(label: string, earlier: readonly Incident[] = []): readonly Incident[] {
  const incident = parseIncident(label);
  if (incident !== undefined) return [...earlier, incident];
  throw new InvalidArgumentError(`The failures are ${FAULTS.map((fault) => labelOf([fault])).join(', ')}.`);
}

async function runIsolated(): Promise<number> {
  const scratch = makeScratch('rg-outage-');
  const env = { ...process.env, TMPDIR: scratch.path };
  const child = spawn('unshare', [...NAMESPACES, ...process.argv, '--isolated'], { stdio: 'inherit', env });
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill('SIGKILL'));
  const [code] = (await once(child, 'exit')) as [number | null];
  if (code === 0) scratch.remove();
  else console.error(`the logs are in ${scratch.path}`);
  return code ?? 1;
}

async function runCampaign({ seed, singles, pairs, speed, incident: chosen }: Options): Promise<number> {
  const incidents = chosen ?? generateIncidents(new Random(seed), singles, pairs);
  console.log(`outage: seed ${seed}, speed ${speed}`);
  const campaign = await Campaign.start(await startInstall(makeScratch('pods-'), new Times(Number(speed))));
  let passed = 0;
  for (const [at, incident] of incidents.entries()) {
    const began = Date.now();
    let isBroken = false;
    const findings = await campaign.run(incident, seed + at).catch((error: unknown) => {
      isBroken = true;
      return [messageOf(error), ...campaign.takeViolations()];
    });
    const label = labelOf(incident);
    console.log(`${findings.length === 0 ? 'ok' : 'FAILED'} ${label} (${Math.round((Date.now() - began) / 1_000)} s)`);
    for (const finding of findings) console.log(`  ${finding}`);
    if (findings.length === 0) passed++;
    else console.log(`  began at time ${began}; repeat with --seed ${seed + at} --speed ${speed} --incident ${label}`);
    if (isBroken) break;
  }
  console.log(`${campaign.requests} requests\n${passed} passed, ${incidents.length - passed} failed`);
  return passed === incidents.length ? 0 : 1;
}
