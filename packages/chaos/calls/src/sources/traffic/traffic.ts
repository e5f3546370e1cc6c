import { caseEvents, hasVerdict, mayStayUntested } from '@qflow/core';
import type { Application } from '@qflow/systems';
import { digestOfStatements, isCaseOf } from '../../cases/case-id.ts';
import type { Subject } from '../../cases/subject.ts';
import type { Coverage } from '../../engine/coverage.ts';
import type { Deadline } from '../../engine/deadline.ts';
import { runSource } from '../../engine/engine.ts';
import { Subjects } from '../../engine/replay/subject.ts';
import { Schedule } from '../../engine/schedule.ts';
import { abilitiesOfServer, type Source } from '../../engine/source.ts';
import { versionOfCode } from '../../instruments/changes/changes.ts';
import { titleOfCommand } from '../../instruments/harness/commands.ts';
import { type Instruments, observing } from '../../instruments/harness/instruments.ts';
import { Since } from '../../instruments/harness/since.ts';
import { matchesEndpoint } from '../../instruments/http/routes.ts';
import { trafficSettingsOf } from '../../instruments/settings.ts';
import { brief, isAmong } from '../../instruments/trace/call.ts';
import { isStatement, statementOf } from '../../instruments/trace/statement.ts';
import type { Timer } from '../../instruments/trace/timers.ts';
import { type Budget, budgets } from '../../kinds/attempts/budget.ts';
import type { Present } from '../../plan/earlier-runs.ts';
import { affectedAmong, Filter } from '../../plan/filter.ts';
import { type Forecast, forecastOfJob, type Preview } from '../../plan/forecast.ts';
import type { Job } from '../../plan/jobs.ts';
import type { Exchange } from '../../plan/model/exchange.ts';
import { isSignIn } from '../../plan/model/invocation.ts';
import { explain, Untested, type UntestedReason, untestedReasonOf } from '../../plan/model/untested.ts';
import { partnersIn } from '../../plan/partners.ts';
import type { Path } from '../../plan/paths.ts';
import { type Plan, planOf } from '../../plan/plan.ts';
import { type Offer, Planner } from '../../plan/planner.ts';
import { NO_CASE, previewOf } from '../../plan/preview.ts';
import type { RequestPair } from '../../plan/request-pairs.ts';
import { riskOf } from '../../plan/risk.ts';
import type { Selection } from '../../plan/selection.ts';
import { describeCommands } from '../commands/describe.ts';
import { momentsOfTraffic } from '../commands/moments.ts';
import type { Moment } from '../commands/search.ts';
import { CommandSubjects } from '../commands/subjects.ts';
import { reachesIn } from './reaches.ts';
import { type Recording, withRecording } from './recording.ts';

/** From so many endpoints on, a majority that writes numbers back is a trait of the server. */
const LEAST_WRITTEN_BACK = 3;
/** After so many paths in a row that no restart has helped, the others get none. */
const MOST_VAIN_RESTARTS = 3;
/** The memory of a server may be behind these. */
const ofMemory: readonly UntestedReason['cause'][] = [
  'status-differs',
  'rows-differ',
  'written-back',
  'numbers-differ',
  'read-differs',
];

const ONLY_ERRORS =
  'every request of the traffic got a 5xx, so no case would run; check "env" and "before", and read the log of the server';

export const offerOfTraffic = (application: Application): Offer => ({
  abilities: abilitiesOfServer(application),
  budget: budgets.brief,
});

const statementsIn = ({ calls }: Exchange) => calls.filter(isStatement).map(statementOf);
const digestIn = (exchange: Exchange): string => digestOfStatements(statementsIn(exchange));

interface Stages {
  readonly recording: Recording;
  /** The states in which commands may find work. */
  readonly moments: readonly Moment[];
  readonly filter: Filter;
  readonly plan: Plan;
  readonly present: Present;
}

/** Records the traffic, and plans its cases. @param isPreview no rewind restarts the server */
function withPlan<Result>(
  instruments: Instruments,
  selection: Selection,
  isPreview: boolean,
  use: (stages: Stages) => Promise<Result>,
): Promise<Result> {
  const since = selection.changes && new Since(instruments, selection.changes);
  const code = versionOfCode(instruments.application.hosting.directory);
  async function plan(recording: Recording): Promise<Result> {
    const moments = await momentsOfTraffic(recording, isPreview ? false : undefined);
    const affected = since && affectedAmong(await reachesIn(recording, moments, since), since.selects);
    if (affected) since.report([...affected], recording.isWhole);
    const filter = new Filter(selection, instruments.run.selection, affected);
    const present: Present = {
      code: await code,
      makes: (endpoint, statements) =>
        recording.traffic.exchanges.some((one) => one.endpoint === endpoint && digestIn(one) === statements),
      runsChange: (endpoint) => since?.runsChange(endpoint) === true,
    };
    return use({ recording, moments, filter, plan: planOf(recording, filter), present });
  }
  return withRecording(instruments, plan, selection, since);
}

/** Tests each path of the traffic. */
export const testTraffic = (instruments: Instruments, selection: Selection): Promise<void> =>
  observing(instruments, () =>
    withPlan(instruments, selection, false, (stages) =>
      runSource(instruments, new TrafficSource(stages, selection), selection.suites),
    ),
  );

/** Records the traffic and makes the plan, as lines for `--try`. No case runs. */
export const previewTraffic = (instruments: Instruments, selection: Selection): Promise<Preview> =>
  withPlan(instruments, selection, true, async ({ recording, moments, plan }) => {
    const planner = new Planner(offerOfTraffic(instruments.application));
    const { lines, cases } = previewOf(recording, plan, {
      source: 'traffic',
      forecastOf: forecaster(recording, selection, planner),
      whyUntested: (untestedReason) => explain(untestedReason).why,
      others: await describeCommands(instruments, moments, planner, selection.suites),
      remarks: recording.timeline.leftOut.map(({ what, why }) => `Left out: ${what}: ${why}`),
    });
    if (cases > 0 || plan.rows.some(({ cause }) => cause === 'not-selected')) return { lines };
    const hasOnlyErrors = recording.traffic.exchanges.every(
      ({ response }) => typeof response !== 'string' && response.status >= 500,
    );
    return { lines, problem: hasOnlyErrors ? ONLY_ERRORS : NO_CASE };
  });

function forecaster(recording: Recording, { suites }: Selection, planner: Planner): (job: Job) => Forecast {
  const subjects = new Subjects(recording);
  const { instruments, paths } = recording;
  return (job) =>
    forecastOfJob(planner, suites, instruments.application, job, paths, subjects.readsInOutlineOf(job.sample));
}

class TrafficSource implements Source {
  readonly abilities: Offer['abilities'];
  readonly budget: Budget;
  readonly coverage: Coverage;
  readonly entriesLastFor = 'restart';
  readonly deadline: Deadline;
  readonly #recording: Recording;
  readonly #stages: Stages;
  readonly #selection: Selection;
  readonly #schedule: Schedule;
  readonly #commands: CommandSubjects;
  readonly #writtenBack: Untested[] = [];
  /** The paths whose controls have failed, each with the cause. */
  readonly #remembered = new Map<Path, UntestedReason['cause']>();
  /** Whether each partner replays that gets no cases of its own in this run. */
  readonly #replays = new Map<Path, boolean>();

  constructor(stages: Stages, selection: Selection) {
    const { recording, moments, filter, present } = stages;
    const { instruments, known } = recording;
    const offer = offerOfTraffic(instruments.application);
    const forecastOf = forecaster(recording, selection, new Planner(offer));
    this.#schedule = new Schedule(instruments, {
      selection,
      present,
      known: () => known,
      msOf: (job) => forecastOf(job).ms,
      riskOf: (sample) =>
        riskOf({ ...sample, statements: statementsIn(sample), isSignIn: isSignIn(sample.invocation) }, recording.usage),
      statementsOf: digestIn,
      sendersOf: (shape) =>
        recording.traffic.exchanges.flatMap(({ endpoint, calls }) =>
          calls?.some((call) => call.shape === shape) ? endpoint : [],
        ),
    });
    this.abilities = offer.abilities;
    this.budget = offer.budget;
    this.coverage = this.#schedule.coverage;
    this.deadline = this.#schedule.deadline;
    this.#recording = recording;
    this.#stages = stages;
    this.#selection = selection;
    this.#commands = new CommandSubjects(instruments, this.coverage, moments, filter);
  }

  async *subjects(): AsyncIterable<Subject> {
    const { log, recorder } = this.#recording.instruments;
    const { plan } = this.#stages;
    const schedule = this.#schedule;
    const subjects = new Subjects(this.#recording);
    schedule.list(plan.rows);
    this.#listGone();
    for (const name of this.#recording.queries) log.leaveOut(name, 'it only queries, so it counts as a read');
    recorder.forgetDurableCalls();
    for (const _ of schedule.passes())
      for (const job of schedule.due(plan)) {
        if (this.deadline.isOver) break;
        await this.#controlPartners(subjects, job);
        const subject = this.#subjectOf(subjects, job.path, job.pairings);
        yield* schedule.run(job, () => ({ ...subject, verify: () => this.#verify(subject, job.path) }));
      }
    schedule.conclude(plan);
    yield* this.#commands.all(this.deadline);
  }

  async *subjectsAfterRestart(): AsyncIterable<Subject> {
    const { instruments, known } = this.#recording;
    const { coverage } = this;
    const { run, log, recorder, application } = instruments;
    const { restarts = true } = application.requests;
    let vain = 0;
    recorder.forgetDurableCalls();
    for (const [path, cause] of this.#remembered) {
      if (this.deadline.isOver && known?.testedPath(path.endpoint.name, path.id))
        this.#schedule.reopen(path.title, 'no-time');
      if (this.deadline.isOver) continue;
      const mayRestart = restarts && !trafficSettingsOf(application).restartOnRewind && vain < MOST_VAIN_RESTARTS;
      const restarted = mayRestart ? await this.deadline.measure('plan', () => this.#afterRestart(path)) : undefined;
      if (mayRestart) vain = restarted === undefined ? vain + 1 : 0;
      if (restarted === undefined && cause !== 'read-differs') continue;
      this.#schedule.reopen(path.title, 'cut-short');
      // A restart comes first, since it keeps the read, which may be the only one to show a stale cache.
      yield restarted ?? this.#subjectOf(new Subjects(this.#recording, { dropsReads: true }), path);
      run.tell?.(`[${restarted ? 'after a restart' : 'without a read'}] ${coverage.lineOf(path.title)}`, 'detail');
    }
    for (const timer of this.#selection.suites.includes('calls') ? recorder.timers : []) {
      const { title = '' } = this.#pathOf(timer) ?? {};
      if (coverage.outcomeOf(title) === 'untested')
        log.leaveOut(
          `the faults of the timer of "${brief(timer.calls[0])}"`,
          `they run with ${title}, which is untested`,
        );
    }
  }

  /** One restart clears what the recording has left in memory. Where each replay leaves something, each rewind needs one. */
  async #afterRestart(path: Path): Promise<Subject | undefined> {
    const { run, log, processes } = this.#recording.instruments;
    run.onCase(`${path.title}, after a restart`, [...this.#remembered.keys()].indexOf(path) + 1, this.#remembered.size);
    for (const restarts of [false, true]) {
      const { verify, ...subject } = this.#subjectOf(new Subjects(this.#recording, { restarts }), path);
      const { origin, entries } = subject.scenario;
      try {
        if (!restarts) await origin.fresh!().restore(entries);
        else if ((await processes.measureRestartMs()) > budgets.brief.tooSlowStartMs) {
          log.leaveOut(
            'a restart before each case of untested paths',
            'a start takes too long; "traffic.restartOnRewind" asks for it',
          );
          return undefined;
        }
        await verify!();
        return subject;
      } catch (thrown) {
        run.signal.throwIfAborted();
        if (!mayStayUntested(untestedReasonOf(thrown))) throw thrown;
      }
    }
    return undefined;
  }

  /** A partner that does not replay would fail every race. The selected paths show that in their own turns. */
  async #controlPartners(subjects: Subjects, { pairings }: Job): Promise<void> {
    const { paths, instruments } = this.#recording;
    const requests = pairings.flatMap(({ alternatives }) =>
      alternatives.flatMap(({ first, second }) => [first, second]),
    );
    for (const path of new Set(requests.flatMap((one) => paths.nearestTo(one) ?? []))) {
      if (this.#stages.plan.paths.includes(path) || this.#replays.has(path)) continue;
      try {
        await subjects.control(path.sample);
        this.#replays.set(path, true);
      } catch (thrown) {
        instruments.run.signal.throwIfAborted();
        if (!mayStayUntested(untestedReasonOf(thrown))) throw thrown;
        this.#replays.set(path, false);
      }
    }
  }

  /** @param pairings by default, all that the path has, since its partners have had their turn */
  #subjectOf(
    subjects: Subjects,
    path: Path,
    pairings = partnersIn(this.#recording, [path], this.#stages.filter).pairings,
  ): Subject {
    const mayRace = ({ first, second }: RequestPair): boolean =>
      [first, second]
        .map(this.#recording.paths.nearestTo)
        .every(
          (one) => one === undefined || one === path || (this.#replays.get(one) ?? this.coverage.mayRace(one.title)),
        );
    const requestPairs = pairings.map(({ alternatives }) => alternatives.filter(mayRace));
    return { ...subjects.of(path.sample, requestPairs), hasTimer: (timer) => this.#pathOf(timer) === path };
  }

  /** Records the endpoints of the baseline file that the traffic has not reached. */
  #listGone(): void {
    const { instruments, known, isWhole } = this.#recording;
    const { log, application, commands } = instruments;
    if (this.#stages.filter.only !== undefined || this.#selection.patterns !== undefined) return;
    const { skip } = trafficSettingsOf(application);
    for (const gone of known?.gone(isWhole) ?? [])
      if (!matchesEndpoint(skip, gone.name) && !commands.names.map(titleOfCommand).includes(gone.name))
        log.record(caseEvents.endpoint, gone);
  }

  /** A timer gets its faults with the first path that writes where it looks, or else with the first of all. */
  #pathOf({ calls }: Timer): Path | undefined {
    const { paths, instruments } = this.#recording;
    const { selection } = instruments.run;
    if (typeof selection === 'object') return paths.all.find(({ title }) => isCaseOf(title, selection.only));
    const tables = calls.flatMap(({ touches }) => touches);
    const writesThere = ({ sample }: Path): boolean => sample.writes.some((table) => isAmong(table, tables));
    const addsThere = ({ sample }: Path): boolean =>
      sample.changes.some(({ table, before }) => !before && isAmong(table, tables));
    const all = paths.all.filter(({ sample }) => !paths.isSkipped(sample));
    return all.find(addsThere) ?? all.find(writesThere) ?? all[0];
  }

  /** Once most endpoints have written numbers back, that holds for the rest. */
  async #verify(subject: Subject, path: Path): Promise<void> {
    const tested = this.coverage.results.filter(hasVerdict).length;
    try {
      if (this.#writtenBack.length >= Math.max(LEAST_WRITTEN_BACK, tested + 1)) throw this.#writtenBack[0];
      await subject.verify?.();
    } catch (thrown) {
      if (thrown instanceof Untested && thrown.untestedReason.cause === 'written-back') this.#writtenBack.push(thrown);
      const { cause } = untestedReasonOf(thrown);
      if (ofMemory.includes(cause)) this.#remembered.set(path, cause);
      throw thrown;
    }
  }
}
