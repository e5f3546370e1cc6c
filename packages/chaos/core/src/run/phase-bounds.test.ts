import { completedOperations } from '@qflow/checkers';
import { fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Cluster } from '../cluster/cluster.ts';
import type { Target } from '../cluster/target.ts';
import { experiment } from '../experiment/define.ts';
import { at } from '../experiment/timeline.ts';
import { crash } from '../faults/crash.ts';
import { settingsSchema } from '../settings/settings.ts';
import { register } from '../workloads/register.ts';
import { type ExperimentPlace, memoryPlace } from './place.ts';
import { ChaosTestRunner } from './runner.ts';

const never = () => new Promise<never>(() => undefined);

interface Trouble {
  readonly cluster?: (sound: Cluster) => Partial<Cluster>;
  readonly target?: Partial<Target>;
  readonly place?: (sound: ExperimentPlace) => Partial<ExperimentPlace>;
}

/** One crash that lasts until the phase `heal`, in virtual time, on a cluster that counts as a real one. */
async function run(trouble: Trouble) {
  const fake = fakeEnvironment();
  const sentAtMs: number[] = [];
  const runner = new ChaosTestRunner({
    environment: {
      ...fake,
      async deploy(request) {
        const { fingerprint: _, ...sound } = await fake.deploy(request);
        return { ...sound, ...trouble.cluster?.(sound) };
      },
    },
    target: { ...fakeTarget, ...trouble.target },
    settings: settingsSchema.parse({}),
    seed: 1,
    runId: 'bounds',
  });
  const written = experiment({
    name: 'nodes/hangs',
    question: 'Does the run end?',
    expectation: 'It does.',
    cluster: { nodes: 4 },
    workload: register({ ratePerSecond: 10 }),
    timeline: [at(0, crash({ nodes: { names: ['n2'] } }))],
    recovery: { withinMs: 5_000 },
    checks: [completedOperations({ atLeast: 1 })],
  });
  const place = await memoryPlace().open(written.name);
  const { detail } = await runner.run(written, {
    ...place,
    historyEvent: ({ type, time }) => void (type === 'invoke' && sentAtMs.push(time / 1e6)),
    ...trouble.place?.(place),
  });
  return { ...detail, lastSentAtMs: sentAtMs.at(-1)! };
}

test('a sound run meets no bound', async () => expect((await run({})).verdict).toBe('pass'));

test('a journal that hangs in the healing ends the run, which names what is left', async () => {
  const { reason, residue } = await run({
    place: ({ journal }) => ({
      journal: { write: (line) => (line.entry === 'registered' ? journal.write(line) : never()) },
    }),
  });

  expect(reason).toContain('removing the faults did not end');
  expect(residue).toContainEqual(expect.objectContaining({ remedy: 'run "qflow-chaos recover"' }));
});

test('a hook that hangs makes the run inconclusive, and the phase is named', async () => {
  const { verdict, reason } = await run({ target: { extension: { hooks: { beforeFinalReads: never } } } });

  expect([verdict, reason]).toEqual(['inconclusive', expect.stringContaining('the phase "final-reads" did not end')]);
});

test('the load stops when the watchdog takes over, also while an undo hangs', async () => {
  let lostAtMs: number | undefined;
  const { lastSentAtMs, verdict } = await run({
    cluster: ({ clock }) => ({
      undo() {
        lostAtMs ??= clock.nowNs() / 1e6;
        return never();
      },
      uncared: () => (lostAtMs === undefined ? null : 'the watchdog has undone everything'),
    }),
  });

  // In virtual time.
  expect(lastSentAtMs - lostAtMs!).toBeLessThan(1_000);
  expect(verdict).toBe('aborted');
});
