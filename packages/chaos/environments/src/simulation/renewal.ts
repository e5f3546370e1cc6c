import type { HistoryRecorder } from '@qflow/core';
import type { World } from '@qflow/simulation';
import { countFunctions, type Held, type MemoryCount, type Pile } from './piles.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { VirtualClock } from './virtual-clock.ts';

/** The first one fills what is filled once. */
const ROUNDS = 4;
/** Until links are up again, and until a node has caught up. */
const SETTLED_MS = 300;

interface Parts {
  readonly world: Pick<World, 'network' | 'size'>;
  readonly nodes: readonly SimulatedNode[];
  readonly clock: Pick<VirtualClock, 'sleep'>;
  readonly memory: MemoryCount;
  readonly history: Pick<HistoryRecorder, 'faultEvent'>;
}

/** Breaks all links, and lets one node after another start anew. Whatever grows with each time is written into the fault event. */
export async function renew({ world, nodes, clock, memory, history }: Parts, times: number): Promise<void> {
  // One lives on: with a life goes whatever had piled up in it.
  const mortals = nodes.length > 1 ? nodes.slice(1) : nodes;
  async function round(): Promise<Held> {
    for (let time = 0; time < times; time++) {
      for (let one = 0; one < world.size; one++) {
        for (let other = 0; other < one; other++) world.network.reset(one, other);
      }
      await clock.sleep(SETTLED_MS);
      const node = mortals[time % mortals.length]!;
      if (node.state() === 'running') node.terminate();
      if (node.state() === 'gone') node.start();
      await clock.sleep(SETTLED_MS);
    }
    return memory.held();
  }

  const looks = [await round()];
  const first = countFunctions();
  looks.push(await round());
  const second = countFunctions();
  while (looks.length < ROUNDS) looks.push(await round());
  // A module that loads late adds its functions once. A leak goes on.
  const later = second - first < times ? 0 : countFunctions() - second;

  const piles: readonly Pile[] = [
    // A young cluster keeps the state after each of its first decisions: a map or two each time are no leak.
    ...memory.pilesIn(looks, times, times * world.size),
    ...(later < times * (ROUNDS - 2) ? [] : [{ what: 'the number of functions', grew: [second - first, later] }]),
  ];
  const value = { times: times * ROUNDS, piles: piles.map(({ what, grew }) => ({ what, grew: [...grew] })) };
  history.faultEvent({ f: 'links.renew', value, phase: 'invoked' });
}
