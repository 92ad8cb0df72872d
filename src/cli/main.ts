#!/usr/bin/env node
import { CommanderError } from 'commander';
import { endAtSignals } from '../server/shutdown.js';
import { reportFailure } from '../tools/failure.js';
import { program } from './program.js';
import { UsageError } from '../util/usage-error.js';

/** Exit codes: 0 done or allowed, 1 denied or a fault in the input, 2 misused or not judged. */
const MISUSED = 2;

async function main(): Promise<void> {
  if (process.pid === 1) endAtSignals();
  try {
    await program().parseAsync();
  } catch (error) {
    // Help and version end here too, with code 0; a wrong option has been explained already.
    if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : MISUSED;
    else process.exitCode = reportFailure(error, error instanceof UsageError ? MISUSED : 1);
  }
}

await main();
