import { createWorld } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { defaultLimits, defaultTiming, type EngineConfiguration } from '../configuration.ts';
import { createNode } from '../node.ts';
import { initializeLog } from './vote-log.ts';

test.each([2, 10])(
  'a cluster that is asked for %i times what it can do answers as many as before in a few seconds, and refuses the others at once',
  (times) => {
    const world = createWorld({ seed: 3, nodes: 4, sharesWork: true, link: { delayMs: 10 } });
    const nodes = [0, 1, 2, 3].map((self) => {
      const limits = { ...defaultLimits, requestsPerBlock: 1 };
      const place = { cluster: 'busy', epoch: 0, validators: 4, self };
      const configuration: EngineConfiguration = { ...place, timing: defaultTiming, limits };
      const ports = world.node(self);
      initializeLog(ports.storage, configuration, ports.crypto);
      return createNode(ports, configuration);
    });
    world.run({ untilMs: 100 });

    const waited: number[] = [];
    const refused = new Set<string>();
    let sequence = 0;
    const askFor = (seconds: number, perSecond: number): number => {
      const before = waited.length;
      for (let asked = 0; asked < seconds * perSecond; asked += 1) {
        const nowMs = world.clock.monotonicMs();
        const request = {
          client: 'busy',
          sequence: sequence++,
          expiresAfterView: 50_000,
          operation: { kind: 'write', key: 'k', value: 'v' },
        } as const;
        nodes[asked % 4]?.submit(request, (answer) => {
          if (answer.outcome === 'ok') {
            waited.push(world.clock.monotonicMs() - nowMs);
          } else {
            refused.add(answer.outcome === 'fail' ? answer.reason : answer.outcome);
          }
        });
        world.run({ untilMs: nowMs + 1_000 / perSecond });
      }
      return waited.length - before;
    };

    const canDo = askFor(3, 100) / 3;
    askFor(10, times * canDo);
    const done = askFor(10, times * canDo);
    expect(done).toBeGreaterThan(0.9 * 10 * canDo);
    expect(Math.max(...waited)).toBeLessThan(2_500);
    expect([...refused]).toEqual(['overloaded']);
  },
);
