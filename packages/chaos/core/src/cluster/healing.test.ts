import { virtualClock } from '@qflow/testkit';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { HealingClosed, RunHealing } from './healing.ts';
import type { JournalEntry } from './journal.ts';
import type { Undo } from './undo.ts';

const start = (node: string): Undo => ({ undo: 'processes.start', node });
const nodeOf = (undo: Undo): string => ('node' in undo ? undo.node : '');

function world(undoing: (undo: Undo) => Promise<void> = async () => undefined) {
  const undone: string[] = [];
  const journal: JournalEntry[] = [];
  const healing = new RunHealing({
    clock: virtualClock(),
    undoWithinMs: 1_000,
    journal: {
      async write(entry) {
        journal.push(entry);
      },
    },
    async undo(undo) {
      await undoing(undo);
      undone.push(nodeOf(undo));
    },
  });
  return { healing, undone, journal };
}

test('undoes the last first, once, and writes each step down', async () => {
  const { healing, undone, journal } = world();
  await healing.register(start('a'));
  await healing.register(start('b'));

  await healing.now();
  await healing.now();

  expect(undone).toEqual(['b', 'a']);
  expect(journal.map(({ entry, id }) => `${entry} ${id}`)).toEqual([
    'registered 1',
    'registered 2',
    'undone 2',
    'undone 1',
  ]);
  expect(healing.residue()).toEqual([]);
});

test('what went with a killed process was gone before its node was started again', async () => {
  const clock = virtualClock();
  const stopped = { pid: 7, startTime: '1', bootId: 'b' };
  const healing = new RunHealing({
    clock,
    journal: { write: async () => undefined },
    async undo({ undo }, lifted) {
      if (undo === 'processes.resume') lifted('before');
      else {
        await clock.sleep(30);
        lifted();
        await clock.sleep(2_000);
      }
    },
  });
  const injection = healing.scope();
  await injection.register({ undo: 'processes.resume', process: stopped });
  await injection.register(start('a'));

  const beganNs = clock.nowNs();
  await healing.now();

  expect((healing.liftedAtNs()! - beganNs) / 1e6).toBe(30);
});

test('undoes everything once, and in reverse what belongs to one scope or one node, however often it is asked', async () => {
  const name = fc.constantFrom('a', 'b', 'c', 'd', 'e');
  await fc.assert(
    fc.property(
      fc.array(fc.record({ name, scope: fc.nat(2) })),
      fc.integer({ min: 1, max: 3 }),
      async (steps, times) => {
        const { healing, undone } = world();
        const scopes = [healing.scope(), healing.scope(), healing.scope()];
        for (const step of steps) await scopes[step.scope]!.register(start(step.name));

        await Promise.all(Array.from({ length: times }, () => healing.now()));

        const reversed = [...steps].reverse();
        expect([...undone].sort()).toEqual(steps.map((step) => step.name).sort());
        for (const scope of [0, 1, 2]) {
          const own = reversed.filter((step) => step.scope === scope).map((step) => step.name);
          expect(isWithin(own, undone), `${own} in ${undone}`).toBe(true);
        }
      },
    ),
  );
});

/** Whether these come in this order among the others. */
function isWithin(own: readonly string[], all: readonly string[]): boolean {
  const rest = all.values();
  return own.every((name) => {
    for (const one of rest) if (one === name) return true;
    return false;
  });
}

test('what takes long does not keep another injection harmed', async () => {
  const clock = virtualClock();
  const healing = new RunHealing({
    clock,
    journal: { write: async () => undefined },
    async undo(undo, lifted) {
      if (nodeOf(undo) === 'slow') {
        await clock.sleep(20);
        lifted();
      }
      await clock.sleep(nodeOf(undo) === 'slow' ? 5_000 : 10);
    },
  });
  await healing.scope().register(start('quick'));
  await healing.scope().register(start('slow'));
  const startNs = clock.nowNs();

  await healing.now();

  expect((clock.nowNs() - startNs) / 1e6).toBe(5_020);
  expect((healing.liftedAtNs()! - startNs) / 1e6).toBe(20);
});

test('does not say that harm is gone that could not be undone', async () => {
  const { healing } = world(() => Promise.reject(new Error('stuck')));
  expect(healing.liftedAtNs()).toBeNull();
  await healing.register(start('a'));
  await healing.now();
  expect(healing.liftedAtNs()).toBeNull();
});

test('refuses an undo that nobody else could read', async () => {
  const { healing, journal } = world();
  await expect(healing.register({ undo: 'nonsense' } as never)).rejects.toThrow();
  expect(journal).toEqual([]);
});

test('heals one scope alone, and the rest with the whole', async () => {
  const { healing, undone } = world();
  const one = healing.scope();
  const other = healing.scope();
  await one.register(start('a'));
  await other.register(start('b'));
  await one.register(start('c'));

  await one.now();
  expect(undone).toEqual(['c', 'a']);
  await healing.now();
  expect(undone).toEqual(['c', 'a', 'b']);
});

test('goes on past what cannot be undone, reports it, and tries it again when asked again', async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(fc.string({ minLength: 1 }), { minLength: 1 }), fc.nat(), async (names, pick) => {
      const broken = names[pick % names.length]!;
      let isBroken = true;
      const { healing, undone } = world(async (undo) => {
        if (isBroken && nodeOf(undo) === broken) throw new Error('no such node');
      });
      for (const name of names) await healing.register(start(name));

      await healing.now();
      expect(undone).toEqual(names.filter((name) => name !== broken).reverse());
      expect(healing.residue()).toMatchObject([{ what: expect.stringContaining('no such node') }]);

      isBroken = false;
      await healing.now();
      expect(undone.at(-1)).toBe(broken);
      expect(healing.residue()).toEqual([]);
    }),
  );
});

test('gives up an undo that hangs, and heals the rest', async () => {
  const { healing, undone } = world((undo) =>
    nodeOf(undo) === 'b' ? new Promise(() => undefined) : Promise.resolve(),
  );
  await healing.register(start('a'));
  await healing.register(start('b'));

  await healing.now();

  expect(undone).toEqual(['a']);
  expect(healing.residue()).toMatchObject([{ what: expect.stringContaining('within 1000 ms') }]);
});

test('refuses to register once it is closed, so that no harm follows', async () => {
  const { healing } = world();
  healing.close();

  await expect(healing.register(start('a'))).rejects.toThrow(HealingClosed);
});

test('does not let harm be done when its undo cannot be written down', async () => {
  const healing = new RunHealing({
    clock: virtualClock(),
    journal: { write: () => Promise.reject(new Error('disk full')) },
    undo: async () => undefined,
  });

  await expect(healing.register(start('a'))).rejects.toThrow('disk full');
  await healing.now();
  expect(healing.residue()).toMatchObject([{ what: expect.stringContaining('disk full') }]);
});

test('undoes a scope once more when harm came after its undo', async () => {
  const { healing, undone } = world();
  const scope = healing.scope();
  await scope.register(start('a'));
  await healing.now();

  await scope.again();

  expect(undone).toEqual(['a', 'a']);
});
