import type { Chain, ExperimentResult } from '@qflow/core';
import { type Markup, markup } from '../markup.ts';
import { scale, ticks } from './scale.ts';

const rowHeight = 22;
const BRANCH_COLOURS = 3;

export const chainStyle = `
.branch rect { fill: var(--blue); opacity: 0.35; } .branch-1 rect { fill: var(--fail); opacity: 0.5; } .branch-2 rect { fill: var(--aborted); opacity: 0.5; }
.branch-3 rect { fill: var(--unknown); opacity: 0.6; } .fork { stroke: var(--fail); stroke-width: 2; } .evidence { fill: var(--ink); }
`;

/** The finalised blocks of each node: heights across, nodes down, and the faults above. Each branch of a fork has its own colour. */
export function chain({ id, chain: drawn }: ExperimentResult): Markup {
  if (drawn === undefined) return markup``;
  const { nodes, faults, evidence } = drawn;
  const spans = nodes.flatMap((node) => node.spans);
  const domain = [Math.min(...spans.map(({ from }) => from)), Math.max(...spans.map(({ to }) => to)) + 1] as const;
  const x = scale(domain, [0, 100]);
  const band = ({ from, to }: { from: number; to: number }, row: number): Markup =>
    markup`<rect x="${x(from)}%" y="${row * rowHeight + 2}" width="${Math.max(0.3, x(domain[0] + to + 1 - from))}%" height="${rowHeight - 4}"/>`;
  // A label in the right half ends at its band, so that it stays inside the drawing.
  const label = (text: string, { from, to }: { from: number; to: number }, row: number): Markup =>
    x(from) < 50
      ? markup`<text x="${x(from)}%" dx="4" y="${row * rowHeight + 15}">${text}</text>`
      : markup`<text x="${x(to + 1)}%" dx="-4" y="${row * rowHeight + 15}" text-anchor="end">${text}</text>`;

  const forkAt = Math.min(...spans.flatMap(({ branch, from }) => (branch > 0 ? from : [])));
  const bottom = (faults.length + nodes.length) * rowHeight;
  const rowOf = ({ node, isByzantine, spans: own }: Chain['nodes'][number], place: number): Markup => {
    const row = faults.length + place;
    const blocks = own.map((span) => {
      const colour = span.branch === 0 ? '' : ` branch-${1 + ((span.branch - 1) % BRANCH_COLOURS)}`;
      return markup`<g class="branch${colour}"><title>${node}: heights ${span.from} to ${span.to}, from the block ${span.digest}</title>${band(span, row)}${span.branch === 0 ? '' : label(span.digest.slice(0, 8), span, row)}</g>`;
    });
    const marks = evidence
      .filter(({ accused }) => accused === node)
      .map(
        ({ height }) =>
          markup`<circle class="evidence" cx="${x(height + 0.5)}%" cy="${(row + 0.5) * rowHeight}" r="3"><title>Block ${height} holds evidence against ${node}</title></circle>`,
      );
    return markup`<g class="lane"><rect class="well" x="0" y="${row * rowHeight + 2}" width="100%" height="${rowHeight - 4}"/>${blocks}${marks}<text class="name" x="4" y="${row * rowHeight + 15}">${node}${isByzantine ? ', Byzantine' : ''}</text></g>\n`;
  };
  const title = forkAt === Infinity ? 'One chain' : `A fork at height ${forkAt}`;

  return markup`<h3>${title} <small>by height${evidence.length === 0 ? '' : '; a dot is a block with evidence against that node'}</small></h3>
<svg class="chain" width="100%" height="${bottom + 20}" role="img" aria-label="${title} in ${id}">
${faults.map((fault, row) => markup`<g class="state"><title>${fault.description}: heights ${fault.from} to ${fault.to}</title>${band(fault, row)}${label(fault.description, fault, row)}</g>\n`)}
${nodes.map(rowOf)}${forkAt === Infinity ? '' : markup`<line class="fork" x1="${x(forkAt)}%" x2="${x(forkAt)}%" y1="${faults.length * rowHeight}" y2="${bottom}"/>`}
${ticks(domain, 6)
  .filter(Number.isInteger)
  .map(
    (at) =>
      markup`<text class="tick" x="${x(at)}%" y="${bottom + 16}" text-anchor="${x(at) < 5 ? 'start' : x(at) > 95 ? 'end' : 'middle'}">${at}</text>\n`,
  )}
</svg>`;
}
