import { withAnnotationMix } from './annotation-mix.js';
import { median, medianRatio } from './statistics.js';
import { reported, type Row } from './table.js';
import { tlsCluster, tlsIngress } from './tls/data.js';
import { allowed, interleaved, SPARE, timeReview } from './tls/review-rows.js';
import { manifestDirectory, serve } from './tls/server.js';

const SIZE = 3_000;

export async function annotationRows(): Promise<readonly Row[]> {
  const objects = tlsCluster(SIZE, SPARE);
  const plain = await serve({ resources: manifestDirectory(objects) });
  const mixed = await serve({ resources: manifestDirectory(objects.map(withAnnotationMix)) });
  const times = await interleaved({
    plain: allowed(plain, SIZE),
    mixed: (round) => timeReview(mixed, withAnnotationMix(tlsIngress(SIZE + round))),
  });
  const note = `median ${median(times.mixed).toFixed(1)} ms, slowest ${Math.max(...times.mixed).toFixed(0)} ms; as tls-allow-3000-ms`;
  return [reported('annotated-review-3000', medianRatio(times.mixed, times.plain), 'x plain', note)];
}
