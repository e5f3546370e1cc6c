import { messageOf } from '@qflow/core';
import type { Definition, Schema, Target } from './definitions.ts';
import { LockedOut } from './rewinder.ts';

interface Server {
  live(): Schema;
  refresh(): Promise<void>;
  execute(statements: readonly string[], database: string | undefined): Promise<void>;
}

const textOf = (definition: Definition | undefined): string => JSON.stringify({ ...definition, isLost: undefined });
const byRank = (one: Definition, other: Definition): number => one.rank - other.rank;

/** Leads from the live schema to that of a checkpoint, and touches only the objects that differ. */
export function migrationsOn({ live, refresh, execute }: Server) {
  /** The text that the server prints for a copy, by the text of its original. */
  const reworded = new Map<string, string>();
  const failures = new Map<string, string>();

  function isLive(wanted: Definition): boolean {
    const found = live().get(wanted.name);
    return (
      found === wanted ||
      (found !== undefined && [textOf(wanted), reworded.get(textOf(wanted))].includes(textOf(found)))
    );
  }
  const missing = ({ wanted }: Target) => [...wanted.values()].filter((one) => !isLive(one)).sort(byRank);
  const obsolete = ({ wanted, isSurplus }: Target) =>
    [...live().values()]
      .filter((one) => one.drop.length > 0 && (wanted.has(one.name) ? !isLive(wanted.get(one.name)!) : isSurplus(one)))
      .sort(byRank)
      .reverse();

  function refuse(definition: Definition | undefined, otherwise: string): void {
    if (definition === undefined) return;
    const why = failures.get(definition.name) ?? otherwise;
    throw new Error(
      `the ${definition.name} has changed since, and cannot be restored (${why}); set it up in "before", and let the tests leave it as it is`,
    );
  }

  /** A drop cascades, and a creation may need another one first. So the rounds go on while one of them succeeds. */
  async function apply(action: 'create' | 'drop', pending: () => readonly Definition[]): Promise<void> {
    const done = new Set<string>();
    for (;;) {
      const round: Definition[] = [];
      for (const one of pending().filter(({ name }) => !done.has(name))) {
        try {
          await execute(one[action], one.database);
          failures.delete(one.name);
          done.add(one.name);
          round.push(one);
        } catch (thrown) {
          if (thrown instanceof LockedOut || thrown instanceof TypeError) throw thrown;
          failures.set(one.name, messageOf(thrown).split('\n')[0]!);
        }
      }
      if (round.length === 0) return;
      await refresh();
      for (const one of round)
        if (action === 'create' && one.isDeparsed) reworded.set(textOf(one), textOf(live().get(one.name)));
    }
  }

  return {
    isNeeded: (target: Target): boolean => missing(target).length + obsolete(target).length > 0,

    /** Constraints come after the rows, since the live rows may break them. @throws Error unless the server then shows the target */
    async migrate(target: Target, writeRows: () => Promise<void>): Promise<void> {
      const required = () =>
        missing(target).filter(({ name, constrains }) => target.checkpoint.has(name) || constrains);
      failures.clear();
      refuse(
        required().find(({ create }) => create.length === 0),
        'a rewind creates no object of this kind',
      );
      await apply('drop', () => obsolete(target));
      refuse(obsolete(target)[0], 'it is still there');
      await apply('create', () => missing(target).filter(({ constrains }) => !constrains));
      await writeRows();
      await apply('create', () => missing(target));
      refuse(required()[0], 'its copy differs');
      // A table that needed a constraint has come only now.
      await writeRows();
    },
  };
}
