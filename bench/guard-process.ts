// Usage: guard-process.js MASTER_SOCKET DIRECTORY. It ends with its parent.
import pino from 'pino';
import { Registry } from 'prom-client';
import { MemoryGuard } from '../src/dataplane/limits/memory-guard.js';

const [socket = '', directory = ''] = process.argv.slice(2);
const guard = new MemoryGuard({ socket, directory }, new Registry(), pino({ level: 'silent' }));
process.on('disconnect', () => guard.close());
