import { type Checker, FINAL_READS, fail, inconclusive, linesOf, operations, pass } from '@qflow/checkers';
import type { Program } from '../../workloads/programs/draw-program.ts';

/** Reads operations `launch`, whose value lists the marks that the flow has to leave, and `read` of these marks. */
export function programsRunTrue(): Checker {
  return {
    name: 'programs-run-true',
    meaning:
      'Each drawn flow takes the way that its steps, retries, conditions and branches say, and comes to its end.',
    category: 'safety',

    check(history) {
      const all = operations(history);
      const launches = all.filter(({ f, outcome }) => f === 'launch' && outcome !== 'fail');
      const refused = launches.find(({ outcome, result }) => outcome === 'ok' && typeof result !== 'string');
      if (refused !== undefined) {
        return fail(`${refused.key} is sound, and was answered ${JSON.stringify(refused.result)}`, linesOf(refused));
      }
      const allowed = new Set(
        launches.flatMap(({ value }) => [...(value as Program).leaves, ...(value as Program).mayLeave]),
      );
      const stages = new Map(
        launches.flatMap((launch) =>
          ((launch.value as Program).stages ?? []).flatMap((marks, stage) =>
            marks.map((mark) => [mark, { launch, stage }] as const),
          ),
        ),
      );
      let judged = 0;
      for (const read of all.filter(({ f, outcome }) => f === 'read' && outcome === 'ok')) {
        const left = new Set<string>();
        const reached = new Map<unknown, number>();
        for (const mark of String(read.result ?? '').match(/\S+/g) ?? []) {
          const flaw = left.has(mark) ? 'twice' : allowed.has(mark) ? null : 'on a way that it should not have taken';
          if (flaw !== null) return fail(`a flow left the mark "${mark}" ${flaw}`, linesOf(read));
          left.add(mark);
          const { launch, stage = 0 } = stages.get(mark) ?? {};
          if (stage < (reached.get(launch) ?? 0)) {
            return fail(`a flow left the mark "${mark}" when it had gone on already`, linesOf(read));
          }
          reached.set(launch, stage);
        }
        for (const launch of read.phase === FINAL_READS ? launches.filter(({ outcome }) => outcome === 'ok') : []) {
          judged += 1;
          // The list begins with the last one.
          const lacking = (launch.value as Program).leaves.findLast((mark) => !left.has(mark));
          if (lacking === undefined) continue;
          return fail(`${launch.key} never left the mark "${lacking}"`, [...linesOf(launch), ...linesOf(read)]);
        }
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no marks were read in the end');
    },
  };
}
