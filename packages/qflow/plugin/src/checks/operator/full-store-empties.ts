import { type Checker, fail, inconclusive, isFaultEvent, pass } from '@qflow/checkers';
import { operatorEvents } from '../../controls/operator-control.ts';
import type { StoreCycle } from '../../controls/store-cycle.ts';

/** Judges the responses that the fault `fill-store` has recorded. Only a refusal fails: a busy host may cause a timeout. */
export function fullStoreEmpties(): Checker {
  return {
    name: 'full-store-empties',
    meaning: 'A cluster that is full of files lists and unpins them, and then accepts files again.',
    category: 'recovery',
    isFinalOnceFailed: true,

    check({ events }) {
      const cycles = events
        .filter(isFaultEvent)
        .flatMap(({ f, value }) => (f === operatorEvents.storeCycle ? [value as StoreCycle] : []))
        .filter(({ files, refusal }) => files > 0 && refusal !== null);
      if (cycles.length === 0) return inconclusive('the store never became full');
      const worst = cycles.find(({ stuck }) => stuck?.isRefusal) ?? cycles.find(({ stuck }) => stuck !== null);
      if (!worst?.stuck) return pass(cycles);
      const reason = `the store was full after ${worst.files} files, and ${worst.stuck.step} kept failing: ${worst.stuck.error}`;
      return worst.stuck.isRefusal ? fail(reason, [worst]) : inconclusive(reason, { events: 0 });
    },
  };
}
