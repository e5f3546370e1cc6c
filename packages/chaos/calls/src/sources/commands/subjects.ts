import type { Pair, Subject } from '../../cases/subject.ts';
import type { Coverage } from '../../engine/coverage.ts';
import type { Deadline } from '../../engine/deadline.ts';
import { pathIdOf } from '../../engine/entries/command.ts';
import { titleOfCommand } from '../../instruments/harness/commands.ts';
import { alone } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { matchesEndpoint } from '../../instruments/http/routes.ts';
import type { Filter } from '../../plan/filter.ts';
import { untestedReasonOf } from '../../plan/model/untested.ts';
import { effectOf, findWork, type Moment, type Partner, type Trial } from './search.ts';

export const isSkipped = ({ application }: Instruments, command: string): boolean =>
  matchesEndpoint(application.requests.traffic?.skip ?? [], titleOfCommand(command));

export const pairWithItself = ({ entry }: Trial): Pair => ({
  names: [entry.name, 'a second run'],
  origin: entry.origin,
  entries: [entry, entry],
  held: [0],
});

export const pairWithRequest = ({ entry, next }: Partner): Pair => ({
  names: [entry.name, next.title],
  origin: next.entry.origin,
  entries: [entry, next.entry],
  held: [0, 1],
  isOptional: true,
});

/** Lists each command in the coverage, and makes a subject of each that has work. */
export class CommandSubjects {
  readonly #instruments: Instruments;
  readonly #coverage: Coverage;
  readonly #moments: readonly Moment[];
  readonly #chosen: string[] = [];

  constructor(instruments: Instruments, coverage: Coverage, moments: readonly Moment[], filter: Filter) {
    this.#instruments = instruments;
    this.#coverage = coverage;
    this.#moments = moments;
    for (const command of instruments.commands.names) {
      const title = titleOfCommand(command);
      const cause = filter.causeFor(title, title, isSkipped(instruments, command), command);
      this.#plan(command, cause);
      if (cause === 'cut-short') this.#chosen.push(command);
    }
  }

  async *all(deadline: Deadline): AsyncIterable<Subject> {
    const { run } = this.#instruments;
    const coverage = this.#coverage;
    for (const [place, command] of this.#chosen.entries()) {
      if (deadline.isOver) {
        this.#plan(command, 'no-time');
        continue;
      }
      const title = titleOfCommand(command);
      run.onCase(title, place + 1, this.#chosen.length);
      const subject = await this.#subjectOf(command).catch((thrown) => {
        run.signal.throwIfAborted();
        coverage.end(title, untestedReasonOf(thrown));
      });
      if (subject) yield subject;
      run.tell?.(coverage.lineOf(title), 'detail');
    }
  }

  async #subjectOf(command: string): Promise<Subject> {
    const { log } = this.#instruments;
    const coverage = this.#coverage;
    const { best, partners, isWhole } = await findWork(this.#instruments, command, this.#moments);
    const { name } = best.entry;
    this.#plan(command, 'cut-short', effectOf(best));
    return {
      name,
      scenario: alone(best.entry),
      async *pairs() {
        yield pairWithItself(best);
        if (!isWhole)
          log.leaveOut(`further races of ${name}`, 'many requests share its tables, and only the nearest are tried');
        for (const pair of partners.map(pairWithRequest))
          yield {
            ...pair,
            whyNot: async () =>
              coverage.outcomeOf(pair.names[1]) === 'untested' ? 'that request is untested' : undefined,
          };
      },
    };
  }

  #plan(command: string, cause: Parameters<Coverage['plan']>[2], effect = ''): void {
    const name = titleOfCommand(command);
    const id = pathIdOf(command);
    this.#coverage.plan(
      name,
      { endpoint: { name, requests: 1 }, path: { id, effect, request: id, requests: 1 } },
      cause,
    );
  }
}
