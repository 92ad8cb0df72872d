#!/usr/bin/env node
import { endAtSignals } from '../server/shutdown.js';
import { runCommand } from './run.js';

if (process.pid === 1) endAtSignals();
await runCommand(process.argv.slice(2));
