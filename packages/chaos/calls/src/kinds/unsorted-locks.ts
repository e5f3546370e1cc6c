import type { CaseSpec } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { callSteps, requestStep, responseStep } from '../cases/steps.ts';
import { callsOf, firstSampleOf } from '../instruments/harness/reference.ts';
import type { ForeignKey } from '../instruments/state/stores.ts';
import { type Call, countOf, isAmong, isSameTable, keyOf } from '../instruments/trace/call.ts';
import { firstLocksIn, transactionsIn } from '../instruments/trace/locks.ts';
import { judgeSymptoms } from '../judge/judge.ts';
import { requestOf } from './attempts/request.ts';
import type { Kind } from './kind.ts';

/** A statement that locks one row after another, in the order of the rows of `source` that refer to them. */
export interface Loop {
  readonly lock: Call;
  readonly table: string;
  readonly source: string;
}

/** No test has the second set of rows that the deadlock needs, so the statements are the evidence. */
export const unsortedLocks: Kind<CaseSpec & { readonly loop: Loop }, { loops: readonly Loop[] }> = {
  name: 'unsorted-locks',
  noun: 'the order of locks',
  description:
    'Notes a transaction that locks several rows of one table in the order of the rows that refer to them, unless a query or the code sorts them.',
  suites: ['races'],
  needs: [],
  async learn({ plain, stores }) {
    const changed = firstSampleOf(plain).facts.filter(({ kind }) => kind === 'changed');
    const hasSeveralRows = ({ table }: Loop): boolean =>
      changed.filter(({ subject }) => isSameTable(subject, table)).length > 1;
    return { loops: unsortedLoopsIn(callsOf(plain), stores.foreignKeys).filter(hasSeveralRows) };
  },
  plan: ({ loops = [] }) =>
    loops.map((loop) => ({ call: nameOfCall(loop.lock), fault: 'order of locks', rank: 3, loop })),
  caseOf: ({ loop: { lock, table, source } }, context) => ({
    requests: [requestOf(context)],
    async attempt() {
      const execution = await context.sampler.begin(context.plain.scenario);
      const reply = await execution.complete();
      const { trace } = context.recorder;
      if (countOf(lock, trace) < 2) return null;
      const { words } = execution;
      return {
        event: `${reply.entry.name} ran alone`,
        violations: judgeSymptoms({ rule: 'unsorted-locks', subject: table, lock, source }),
        lanes: [reply.entry.name],
        steps: [
          requestStep(0, reply, words),
          ...callSteps(
            trace,
            () => 0,
            (call) => keyOf(call) === keyOf(lock),
          ),
          responseStep(0, reply, words),
        ],
      };
    },
  }),
};

export function unsortedLoopsIn(calls: readonly Call[], foreignKeys: readonly ForeignKey[]): readonly Loop[] {
  return transactionsIn(calls).flatMap((transaction) =>
    firstLocksIn(transaction).flatMap(({ lock, table }): Loop | [] => {
      const reads = calls.slice(0, calls.indexOf(lock)).filter(({ kind, isEmpty }) => kind === 'read' && !isEmpty);
      const keys = foreignKeys.filter((key) => isSameTable(key.target, table) && !isSameTable(key.table, table));
      const lists = keys.flatMap((key) =>
        reads.flatMap((read) => (isAmong(key.table, read.touches) ? { key, read } : [])),
      );
      const isSorted = lists.some(({ key, read }) => {
        const [, owner = '', column] = / order by (?:(\S+)\.)?(\w+)/.exec(read.shape) ?? [];
        return (
          column === key.column.toLowerCase() ||
          (isSameTable(owner, table) && column === key.targetColumn.toLowerCase())
        );
      });
      const [list] = lists;
      return countOf(lock, transaction) > 1 && list !== undefined && !isSorted
        ? { lock, table, source: list.key.table }
        : [];
    }),
  );
}
