// Loaded into the server with --import. Logs each new maximum of the occurrences that are published and have no receipt.
import { ACKNOWLEDGED, PUBLISHED } from '../../src/reconcile/rollout/applier.js';

const inFlight = new Set<unknown>();
let maximum = 0;

PUBLISHED.subscribe((occurrence) => {
  if (inFlight.add(occurrence).size <= maximum) return;
  maximum = inFlight.size;
  process.stderr.write(`${JSON.stringify({ occurrencesInFlight: maximum })}\n`);
});
ACKNOWLEDGED.subscribe((occurrence) => inFlight.delete(occurrence));
