import type { VNode } from 'preact';
import type { TrafficImpact } from '../api.js';

const TONES = { '+': 'good', '-': 'bad', '~': 'warning' } as const;

export function ImpactTable({ impact: { summary, rows } }: { readonly impact: TrafficImpact }): VNode {
  return (
    <div class="impact">
      <strong>Traffic:</strong> {summary}
      {rows.length > 0 && (
        <table aria-label="Traffic impact">
          <tbody>
            {rows.map(({ sign, route, change, object }) => (
              <tr class={TONES[sign]}>
                <td>{sign}</td>
                <td>{route}</td>
                <td>{change}</td>
                <td class="muted">{object}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </div>
  );
}
