import { application, type Manifest } from '../data.js';

export * from '../../src/tools/bench/generate/tls.js';

export function endpointSliceWith(number: number, addresses: readonly string[]): Manifest {
  const endpoints = addresses.map((address) => ({ addresses: [address], conditions: { ready: true } }));
  return { ...application(number)[2], endpoints };
}
