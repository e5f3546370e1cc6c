import type { Tested, Topology } from '../../analysis/topology.ts';
import { fit } from '../../console/width.ts';
import { type Markup, markup } from '../../markup.ts';
import type { HrefOf } from '../anchor.ts';
import { signs } from '../marks.ts';
import { layoutOf, type Slot } from './map-layout.ts';

const box = { width: 150, height: 48 };
const gap = { x: 110, y: 16 };
const ARROW = 7;

const leftOf = ({ column }: Slot): number => column * (box.width + gap.x) + 1;
const middleOf = ({ row }: Slot): number => row * (box.height + gap.y) + box.height / 2 + 1;

/** Services and calls, each in the colour of the worst experiment that injected a fault there. */
export function serviceMap({ services, calls }: Topology, hrefOf: HrefOf): Markup {
  if (services.length === 0) return markup``;
  const layout = layoutOf(
    services.map(({ name }) => name),
    calls,
  );
  const width = layout.columns * (box.width + gap.x) - gap.x + 2;
  const height = layout.rows * (box.height + gap.y) - gap.y + 2;
  const linked = (name: string, { experiments }: Tested, shape: Markup): Markup => {
    const [worst] = experiments;
    if (worst === undefined) return markup`<g class="untested"><title>${name}: no fault injected</title>${shape}</g>\n`;
    const verdicts = experiments.map(({ id, verdict }) => `\n${id}: ${verdict}`);
    return markup`<a class="${worst.verdict}" href="${hrefOf(worst)}"><title>${name}${verdicts}</title>${shape}</a>\n`;
  };
  return markup`<section class="card map${layout.columns > 2 ? ' wide' : ''}"><h2>Services</h2>
<div><svg width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="group" aria-label="Services and their calls">
${calls.map((call) => linked(`${call.from} → ${call.to}`, call, arrow(layout.routeOf(call), signFor(call))))}
${services.map((service) => linked(service.name, service, serviceBox(service, layout.slotOf(service.name))))}</svg></div>
<small>Colour: the worst verdict with a fault there. Dashed: no fault.</small></section>`;
}

const signFor = ({ experiments: [worst] }: Tested): string => (worst === undefined ? '' : signs[worst.verdict]);

function serviceBox(service: Topology['services'][number], slot: Slot): Markup {
  const { name, role, protocol, nodes, external } = service;
  const [x, y] = [leftOf(slot), middleOf(slot)];
  const kind = external === true ? 'external' : role === 'dependency' ? (protocol ?? role) : role;
  return markup`<rect x="${x}" y="${y - box.height / 2}" width="${box.width}" height="${box.height}" rx="8"/><text class="name" x="${x + 12}" y="${y - 3}">${fit(name, 16)}</text><text class="tick" x="${x + 12}" y="${y + 14}">${kind}${nodes.length > 1 ? ` × ${nodes.length}` : ''}</text><text class="sign" x="${x + box.width - 14}" y="${y + 14}">${signFor(service)}</text>`;
}

function arrow(route: readonly Slot[], sign: string): Markup {
  const hops = route.slice(1).map((to, place) => hop(route[place] ?? to, to));
  const last = hops.at(-1);
  if (last === undefined) return markup``;
  const path = hops.map(
    ({ x1, y1, x2, y2 }) => `${x1} ${y1}C${(x1 + x2) / 2} ${y1} ${(x1 + x2) / 2} ${y2} ${x2} ${y2}`,
  );
  const { x1, y1, x2, y2, direction } = last;
  // The curve at t = 2/3: curves that cross do so in their middle.
  const [x, y] = [Math.round(x1 + 0.63 * (x2 - x1)), Math.round(y1 + 0.74 * (y2 - y1))];
  const badge =
    sign === ''
      ? ''
      : markup`<circle cx="${x}" cy="${y}" r="8"/><text class="sign" x="${x}" y="${y + 4}">${sign}</text>`;
  return markup`<path class="call" d="M${path.join('L')}"/><path class="head" d="M${x2} ${y2 - 4}l${direction * ARROW} 4l${-direction * ARROW} 4z"/>${badge}`;
}

/** The ends fan out along the boxes, so that neither two callers nor two directions share a point. */
function hop(from: Slot, to: Slot) {
  const direction = Math.sign(to.column - from.column);
  const fan = Math.max(-16, Math.min(16, (to.row - from.row) * 10));
  const [start, end] = direction > 0 ? [fan, -fan] : [18, 18];
  return {
    direction,
    x1: leftOf(from) + (direction > 0 ? box.width : 0),
    y1: middleOf(from) + start,
    x2: leftOf(to) + (direction > 0 ? -ARROW : box.width + ARROW),
    y2: middleOf(to) + end,
  };
}
