import type { Target } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { anythingAtOnce } from '@qflow/plugin';
import type { Ports } from '@qflow/ports';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { runOnce } from './detection/run.ts';
import { drawnBy } from './simulated-experiments.ts';

/** Qflow, whose nodes tell the first byte of each message that they send. */
function overheard(heard: Set<number>): Target {
  const target = qflow();
  return {
    ...target,
    async prepare(request) {
      const prepared = await target.prepare(request);
      return {
        ...prepared,
        inProcess(index, ports) {
          const { network: under } = ports;
          const network: Ports['network'] = {
            listen: (listener) => under.listen(listener),
            connected: () => under.connected(),
            waiting: (to) => under.waiting(to),
            close: () => under.close(),
            send(to, message, traffic) {
              heard.add(message[0]!);
              under.send(to, message, traffic);
            },
          };
          return prepared.inProcess!(index, { ...ports, network });
        },
      };
    },
  };
}

test('Qflow names the first byte of every kind of message, so that swarm runs can lose some kinds alone', async () => {
  const heard = new Set<number>();
  for (const seed of [1, 2, 3]) {
    await runOnce({
      experiment: drawnBy(seed, anythingAtOnce),
      environment: simulation(),
      target: overheard(heard),
      seed,
    });
  }

  const { messages } = qflow();
  expect([...heard].filter((first) => messages?.includes(first) !== true)).toEqual([]);
  expect(heard.size).toBeGreaterThan(20);
});
