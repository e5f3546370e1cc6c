import type { Checker } from '../checker.ts';
import { FINAL_READS } from '../durability/no-lost-writes.ts';
import type { Json } from '../history/history.ts';
import { type Operation, operations } from '../history/operations.ts';
import { fail, inconclusive, pass } from '../verdict.ts';

type Step = readonly [f: string, list: string, value: Json];

/**
 * The final reads show every change of an acknowledged transaction, and none of a refused one.
 *
 * Reads operations `txn` with steps `["append", list, element]` and `["r", list, elements]`.
 */
export function allOrNothing(): Checker {
  return {
    name: 'all-or-nothing',
    meaning: 'The final reads show every change of an acknowledged transaction, and none of a refused one.',
    category: 'safety',
    advice:
      'Transactions were not atomic and durable. Check that all their steps run in one transaction without autocommit, and the settings for synchronous commit and replication. A commit whose outcome is unknown must not be reported as refused.',

    check(history) {
      const all = operations(history).filter(({ f }) => f === 'txn');
      const finalReads = all.filter(({ outcome, phase }) => outcome === 'ok' && phase === FINAL_READS);
      const written = all
        .map((transaction) => ({ transaction, appends: appendsOf(transaction) }))
        .filter(({ appends }) => appends.length > 0);

      for (const read of finalReads) {
        const present = elementsIn(read);
        for (const { transaction, appends } of written) {
          const judged = appends.filter(([, list]) => present.has(list));
          const there = judged.filter(([, list, element]) => present.get(list)!.has(element)).length;
          const flaw = flawOf(transaction, there, judged.length);
          if (flaw === undefined) continue;
          return fail(`${flaw}: ${there} of ${judged.length} appends are there in the end`, [
            { ...transaction.invocation },
            ...(transaction.completion === undefined ? [] : [{ ...transaction.completion }]),
            { ...read.completion },
            ...(transaction.outcome === 'ok' ? [{ lostWrites: judged.length - there }] : []),
          ]);
        }
      }

      if (finalReads.length === 0) return inconclusive('no final read of the lists completed');
      const several = written.filter(({ transaction, appends }) => transaction.outcome === 'ok' && appends.length > 1);
      return several.length > 0
        ? pass([{ transactions: written.length, ofSeveralAppends: several.length, finalReads: finalReads.length }])
        : inconclusive('no transaction with several appends committed');
    },
  };
}

function flawOf({ outcome }: Operation, there: number, asked: number): string | undefined {
  if (there > 0 && there < asked) return 'a transaction took effect in part';
  if (outcome === 'ok' && there < asked) return 'a transaction was acknowledged, and is lost';
  return outcome === 'fail' && there > 0 ? 'a transaction took effect that was said not to' : undefined;
}

const stepsOf = (value: Json | undefined): readonly Step[] => (value ?? []) as unknown as readonly Step[];

const appendsOf = ({ value }: Operation): readonly Step[] => stepsOf(value).filter(([f]) => f === 'append');

/** What a read saw of each list that it names. */
const elementsIn = ({ result }: Operation): ReadonlyMap<string, ReadonlySet<Json>> =>
  new Map(stepsOf(result).flatMap(([f, list, seen]) => (f === 'r' ? [[list, new Set(seen as readonly Json[])]] : [])));
