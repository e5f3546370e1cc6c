import { hasVerdict } from '@qflow/core';
import type { Application } from '@qflow/systems';
import { type Budget, budgets } from '../../cases/budget.ts';
import { isCaseOf } from '../../cases/case-id.ts';
import type { Subject } from '../../cases/subject.ts';
import { Coverage } from '../../engine/coverage.ts';
import { runSource } from '../../engine/engine.ts';
import { abilitiesOfServer, type Offer, type Source } from '../../engine/source.ts';
import { Untested } from '../../engine/untested.ts';
import { type Instruments, observing } from '../../harness/instruments.ts';
import { firstUseFaults } from '../../kinds/first-use-faults.ts';
import { firstUseRaces } from '../../kinds/first-use-races.ts';
import { idleConnections } from '../../kinds/idle-connections.ts';
import type { Suite } from '../../kinds/kind.ts';
import { readFaults } from '../../kinds/read-faults.ts';
import { refusedLogins } from '../../kinds/refused-logins.ts';
import { series } from '../../kinds/series.ts';
import { matchesEndpoint } from '../../recording/routes.ts';
import { brief, isSameTable } from '../../trace/point.ts';
import type { Timer } from '../../trace/timers.ts';
import { type Endpoint, obstacleIn, type Traffic } from './endpoints.ts';
import { dueWith, type Meeting, meetingsIn } from './meetings.ts';
import { type Recording, withRecording } from './recording.ts';
import { Subjects } from './subject.ts';

/** From so many endpoints on, a majority that writes numbers back is a trait of the server. */
const LEAST_WRITTEN_BACK = 3;

export interface TrafficOptions {
  readonly suites: readonly Suite[];
  isSelected(endpoint: string): boolean;
  /** Whether the baseline file allows the endpoint to be untested. */
  isKnown?(endpoint: string): boolean;
  /** After this time the recording ends. */
  readonly recordsMs?: number;
  /** Called when the recording has ended. After so long no further endpoint begins. */
  budgetMs(): number;
}

export const offerOfTraffic = (application: Application): Offer => ({
  abilities: abilitiesOfServer(application),
  budget: budgets.brief,
});

/** Tests each write endpoint of the traffic. */
export function testTraffic(instruments: Instruments, options: TrafficOptions): Promise<void> {
  const test = (recording: Recording) => runSource(instruments, new TrafficSource(recording, options), options.suites);
  return observing(instruments, () => withRecording(instruments, test, options.recordsMs));
}

class TrafficSource implements Source {
  readonly abilities: Offer['abilities'];
  readonly budget: Budget;
  readonly coverage: Coverage;
  readonly entriesLastFor = 'restart';
  readonly newKinds = [readFaults, series, idleConnections, refusedLogins, firstUseRaces, firstUseFaults];
  readonly isLate: () => boolean;
  readonly #instruments: Instruments;
  readonly #traffic: Traffic;
  readonly #subjects: Subjects;
  readonly #options: TrafficOptions;
  readonly #writtenBack: Untested[] = [];

  constructor(recording: Recording, options: TrafficOptions) {
    const { application, recorder, log } = recording.instruments;
    const endMs = recorder.nowMs + options.budgetMs();
    ({ abilities: this.abilities, budget: this.budget } = offerOfTraffic(application));
    this.coverage = new Coverage(log, options.isKnown);
    this.isLate = () => recorder.nowMs > endMs;
    this.#instruments = recording.instruments;
    this.#traffic = recording.traffic;
    this.#subjects = new Subjects(recording);
    this.#options = options;
  }

  *subjects(): Iterable<Subject> {
    const [{ run, log, recorder, stores }, { coverage }] = [this.#instruments, this];
    const chosen = this.#choose();
    const meetings = meetingsIn(this.#traffic, stores.foreignKeys);
    for (const name of this.#traffic.queries) log.leaveOut(name, 'it only queries, so it counts as a read');
    recorder.forgetDurableCalls();
    for (const [place, endpoint] of chosen.entries()) {
      const { name, sample, exchanges } = endpoint;
      if (this.isLate() && coverage.results.some(({ cases }) => cases > 0)) {
        coverage.plan(name, exchanges.length, 'no-time');
        continue;
      }
      run.onCase(name, place + 1, chosen.length);
      const due = dueWith(endpoint, chosen, this.#traffic, meetings).map((all) =>
        all.filter((one) => this.#mayRace(one)),
      );
      const subject = sample && this.#subjects.of(endpoint, sample, due);
      const hasTimer = (timer: Timer): boolean => this.#endpointOf(timer) === endpoint;
      if (subject === undefined) coverage.end(name, obstacleIn(endpoint));
      else yield { ...subject, hasTimer, verify: () => this.#verify(subject) };
      run.tell?.(`[${place + 1}/${chosen.length}] ${coverage.lineOf(name)}`);
    }
    for (const timer of this.#options.suites.includes('calls') ? recorder.timers : []) {
      const { name = '' } = this.#endpointOf(timer) ?? {};
      if (coverage.outcomeOf(name) === 'untested')
        log.leaveOut(
          `the faults of the timer of "${brief(timer.calls[0]!)}"`,
          `they run with ${name}, which is untested`,
        );
    }
  }

  #isSkipped(name: string): boolean {
    return matchesEndpoint(this.#instruments.application.requests.traffic!.skip, name);
  }

  #choose(): readonly Endpoint[] {
    const { selection } = this.#instruments.run;
    const isWanted = (name: string): boolean =>
      typeof selection === 'object'
        ? isCaseOf(name, selection.only)
        : selection !== 'none' && this.#options.isSelected(name);
    return this.#traffic.endpoints.filter(({ name, exchanges }) => {
      const cause = this.#isSkipped(name) ? 'skip' : isWanted(name) ? 'cut-short' : 'not-selected';
      this.coverage.plan(name, exchanges.length, cause);
      return cause === 'cut-short';
    });
  }

  /** A timer gets its faults with the first endpoint that writes where it looks, or else with the first of all. */
  #endpointOf({ calls }: Timer): Endpoint | undefined {
    const tables = calls.flatMap(({ touches }) => touches);
    const all = this.#traffic.endpoints
      .filter(({ name, sample }) => sample !== undefined && !this.#isSkipped(name))
      .sort((one, other) => one.sample!.place - other.sample!.place);
    return (
      all.find(({ sample }) => sample!.writes.some((table) => tables.some((one) => isSameTable(one, table)))) ?? all[0]
    );
  }

  #mayRace({ first, second }: Meeting): boolean {
    return [first, second]
      .map((one) => this.#traffic.endpointOf(one))
      .every(
        ({ name, sample }) =>
          !this.#isSkipped(name) && (sample === undefined || this.coverage.outcomeOf(name) !== 'untested'),
      );
  }

  /** Once most endpoints have written numbers back, that holds for the rest. */
  async #verify(subject: Subject): Promise<void> {
    const tested = this.coverage.results.filter(hasVerdict).length;
    if (this.#writtenBack.length >= Math.max(LEAST_WRITTEN_BACK, tested + 1)) throw this.#writtenBack[0];
    await subject.verify?.().catch((thrown) => {
      if (thrown instanceof Untested && thrown.obstacle.cause === 'written-back') this.#writtenBack.push(thrown);
      throw thrown;
    });
  }
}
