import { digestOf, isCaseOf } from '../cases/case-id.ts';
import type { Exchange, Write } from '../model/exchange.ts';
import { steadyInputOf } from '../model/invocation.ts';
import { changedCells } from '../plan/effects.ts';
import { type Choice, nameOfPath, type Path, type Samples } from '../plan/paths.ts';
import { matchesEndpoint } from '../recording/routes.ts';
import type { FormerTraffic } from './former-traffic.ts';

const HALF = 4;

/** Where 0.4.0 tested a recorded request, that request still stands for its path, and its cases keep their names. */
export class TrafficSamples implements Samples {
  readonly #former: FormerTraffic;
  readonly #choice: Choice;

  constructor(former: FormerTraffic, choice: Choice) {
    this.#former = former;
    this.#choice = choice;
  }

  isNeeded(write: Write): boolean {
    return this.#former.isSample(write);
  }

  namesOf(exchange: Exchange): readonly string[] {
    return [exchange.endpoint, this.#former.nameOf(exchange)];
  }

  /** Two requests of one path may differ in what a race shows. So the one of the baseline file wins over the first. */
  choose(all: readonly Write[], id: string, isAlone: boolean): Pick<Path, 'sample' | 'request' | 'title'> {
    const former = this.#former;
    const { known, only, skip } = this.#choice;
    const name = all[0]!.endpoint;
    const isSkipped = (one: Write): boolean => this.namesOf(one).some((own) => matchesEndpoint(skip, own));
    const writes = all.every(isSkipped) ? all : all.filter((one) => !isSkipped(one));
    const usual = writes.find(former.isSample) ?? writes[0]!;
    const isPlain = former.hasName(name) ? former.isSample(usual) && former.nameOf(usual) === name : isAlone;
    const { request: wanted = '' } = known?.testedPath(name, id) ?? {};
    const candidates = [usual, ...(only || wanted ? writes : [])].map((sample, place) => {
      const request = digestOfRequest(sample);
      return {
        sample,
        request,
        title: place > 0 ? nameOfPath(name, id, request) : isPlain ? name : nameOfPath(name, id),
      };
    });
    if (only !== undefined) {
      const old = candidates.flatMap((one) =>
        former.isSample(one.sample) ? { ...one, title: former.nameOf(one.sample) } : [],
      );
      const labelled = { ...candidates[0]!, title: nameOfPath(name, id) };
      return [...candidates, labelled, ...old].find(({ title }) => isCaseOf(title, only)) ?? candidates[0]!;
    }
    const scoreOf = ({ request }: { readonly request: string }): number =>
      2 * Number(wanted.startsWith(request.slice(0, HALF))) + Number(wanted.endsWith(request.slice(HALF)));
    const best = candidates.reduce((one, other) => (scoreOf(other) > scoreOf(one) ? other : one));
    // Random test data would change the file with each update.
    return scoreOf(best) > 0 ? { ...best, request: wanted } : best;
  }
}

/** One half stands for its masked input without ids, and one for the numbers that it has changed. Either may vary between runs. */
function digestOfRequest({ invocation, changes }: Exchange): string {
  const numbers = changes.flatMap((change) => [
    change.table,
    ...changedCells(change).flatMap(({ old, step }) => (Number.isNaN(step) ? [] : `${old} ${step}`)),
  ]);
  return [steadyInputOf(invocation), numbers.sort().join()].map((text) => digestOf(text).slice(0, HALF)).join('');
}
