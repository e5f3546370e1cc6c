import type { AppliedRule, LinkCounter } from '@qflow/core';
import type { Place, Places } from './places.ts';
import { onLinks } from './ruleset.ts';

/** What is to be said to `tc -batch`, for the port of one place; null: there is nothing there. */
export type Shape = string | null;

/**
 * One token bucket for each link that leads to this place, on the bridge's end of its cable (HTB); all else passes.
 * Of several rules on one link, the narrowest.
 */
export function shapeOf(rules: readonly AppliedRule[], to: Place, places: Places): Shape {
  const narrowest = new Map<string, { readonly bytesPerSecond: number; readonly burstBytes: number }>();
  for (const { rule, link } of onLinks(rules, 'shaper')) {
    const known = narrowest.get(link.from);
    if (rule.rule.kind !== 'bandwidth' || link.to !== to.name) {
      continue;
    }
    if (known === undefined || rule.rule.bytesPerSecond < known.bytesPerSecond) {
      narrowest.set(link.from, rule.rule);
    }
  }
  if (narrowest.size === 0) {
    return null;
  }
  const { port } = to;
  const lines = [...narrowest].flatMap(([from, { bytesPerSecond, burstBytes }]) => {
    const { address, vni } = places.of(from);
    const rate = `rate ${Math.max(8, Math.round(bytesPerSecond * 8))}bit burst ${burstBytes}b cburst ${burstBytes}b`;
    return [
      `class add dev ${port} parent 1: classid 1:${vni.toString(16)} htb ${rate} quantum 1600`,
      `qdisc add dev ${port} parent 1:${vni.toString(16)} pfifo limit 1000`,
      `filter add dev ${port} parent 1: protocol ip prio 1 u32 match ip src ${address}/32 flowid 1:${vni.toString(16)}`,
    ];
  });
  return [`qdisc add dev ${port} root handle 1: htb default 0`, ...lines, ''].join('\n');
}

/** What a bucket has let through, and held. */
export type Shaped = Pick<LinkCounter, 'bytes' | 'heldBytes' | 'effects'>;

/** From `tc -s class show`, whose classes of HTB know no JSON: by the number of the place that it comes from. */
export function shapedIn(listing: string): ReadonlyMap<number, Shaped> {
  const classes = listing.matchAll(
    /^class htb 1:([0-9a-f]+) .*\n Sent (\d+) bytes .*overlimits (\d+) .*\n backlog (\d+\S*?)b? /gm,
  );
  return new Map(
    [...classes].map(([, number = '', bytes, overlimits, backlog = '']) => [
      Number.parseInt(number, 16),
      { bytes: Number(bytes), heldBytes: plainBytes(backlog), effects: Number(overlimits) },
    ]),
  );
}

/** `12`, `3K`, `1M`: as tc writes amounts, a K being 1024. */
const plainBytes = (amount: string): number =>
  Number.parseFloat(amount) * (amount.endsWith('K') ? 1024 : amount.endsWith('M') ? 1024 ** 2 : 1);
