// Draws the comparisons with Traefik as an SVG bar chart. Each pair of bars has its own scale.
import type { Medians, Row } from '../table.js';
import { COMPARISONS, nameOf } from './comparisons.js';
import { FIGURES } from './figures.js';

const WIDTH = 700;
const MARGIN = 16;
const BARS_X = 310;
const LONGEST_BAR = 280;
const BAR_HEIGHT = 14;
const PAIR_HEIGHT = 44;
const HEADING_HEIGHT = 32;
const COLORS = { ours: '#2563eb', theirs: '#9ca3af' } as const;

/** Throws if one of the comparisons was not measured. */
export function chartOf(rows: readonly Row[]): string {
  const elements: string[] = [];
  let y = MARGIN + HEADING_HEIGHT;
  let headedSize: number | undefined;
  let peerName = '';
  for (const comparison of COMPARISONS.filter(({ peer }) => peer === 'traefik')) {
    const { medians, peer } = rows.find(({ name }) => name === nameOf(comparison)) ?? {};
    if (medians === undefined || peer === undefined)
      throw new Error(`the chart needs the row ${nameOf(comparison)}, which was not measured`);
    peerName = peer;
    if (comparison.size !== headedSize) {
      headedSize = comparison.size;
      elements.push(text(MARGIN, y + 6, `${formatted(headedSize)} Ingresses`, 'bold'));
      y += HEADING_HEIGHT;
    }
    elements.push(...pairOfBars(y, FIGURES[comparison.figure].label, medians));
    y += PAIR_HEIGHT;
  }
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${y}" width="${WIDTH}" font-family="sans-serif" font-size="13">`,
    `<title>rendergate beside ${peerName}</title>`,
    '<rect width="100%" height="100%" rx="8" fill="#fff"/>',
    text(MARGIN, MARGIN, 'Shorter is better'),
    ...bar(BARS_X, MARGIN, BAR_HEIGHT, COLORS.ours, 'rendergate'),
    ...bar(BARS_X + LONGEST_BAR / 2, MARGIN, BAR_HEIGHT, COLORS.theirs, peerName),
    ...elements,
    '</svg>\n',
  ].join('\n');
}

function pairOfBars(y: number, label: string, { ours, theirs, unit }: Medians): string[] {
  const scale = LONGEST_BAR / Math.max(ours, theirs);
  return [
    text(MARGIN, y + BAR_HEIGHT / 2, label),
    ...bar(BARS_X, y, ours * scale, COLORS.ours, `${formatted(ours)} ${unit}`),
    ...bar(BARS_X, y + BAR_HEIGHT + 2, theirs * scale, COLORS.theirs, `${formatted(theirs)} ${unit}`),
  ];
}

function bar(x: number, y: number, length: number, color: string, label: string): string[] {
  const width = Math.round(length);
  return [
    `<rect x="${x}" y="${y}" width="${width}" height="${BAR_HEIGHT}" fill="${color}"/>`,
    text(x + width + 6, y, label),
  ];
}

function text(x: number, top: number, content: string, weight = 'normal'): string {
  return `<text x="${x}" y="${top + BAR_HEIGHT - 2}" font-weight="${weight}" fill="#1f2937">${content}</text>`;
}

/** The noise leaves two significant digits. */
function formatted(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 2 });
}
