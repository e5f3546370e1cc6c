import { digestOf, isCaseOf } from '../../cases/case-id.ts';
import { changedCells } from '../../plan/effects.ts';
import type { Exchange } from '../../plan/model/exchange.ts';
import { steadyInputOf } from '../../plan/model/invocation.ts';
import { type Choice, nameOfPath, type Samples } from '../../plan/paths.ts';

const HALF = 4;

/**
 * The first recorded request of a path stands for it. Two requests of one path may differ in what a race shows, so the one that the
 * baseline file or `--case` names wins over the first.
 */
export const samplesOfTraffic = ({ known, only }: Choice): Samples => ({
  isNeeded: () => false,
  choose(writes, id, isAlone) {
    const { endpoint } = writes[0];
    const name = isAlone ? endpoint : nameOfPath(endpoint, id);
    const wanted = known?.testedPath(endpoint, id)?.request ?? '';
    const candidates = writes.slice(0, only || wanted ? undefined : 1).map((sample, place) => {
      const request = digestOfRequest(sample);
      return { sample, request, name, title: place === 0 ? name : nameOfPath(endpoint, id, request) };
    });
    if (only !== undefined) return candidates.find(({ title }) => isCaseOf(title, only)) ?? candidates[0]!;
    const scoreOf = ({ request }: { readonly request: string }): number =>
      2 * Number(wanted.startsWith(request.slice(0, HALF))) + Number(wanted.endsWith(request.slice(HALF)));
    const best = candidates.reduce((one, other) => (scoreOf(other) > scoreOf(one) ? other : one));
    // Random test data would change the file with each update.
    return scoreOf(best) > 0 ? { ...best, request: wanted } : best;
  },
});

/** One half stands for its masked input without ids, and one for the numbers that it has changed. Either may vary between runs. */
function digestOfRequest({ invocation, changes }: Exchange): string {
  const numbers = changes.flatMap((change) => [
    change.table,
    ...changedCells(change).flatMap(({ old, step }) => (Number.isNaN(step) ? [] : `${old} ${step}`)),
  ]);
  return [steadyInputOf(invocation), numbers.sort().join()].map((text) => digestOf(text).slice(0, HALF)).join('');
}
