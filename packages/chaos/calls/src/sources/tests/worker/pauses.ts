import { HEADERS } from '@qflow/adapters';
import type { Subject } from '../../../cases/subject.ts';
import { checkpointOrigin } from '../../../engine/origins/checkpoint.ts';
import type { Replayable } from '../../../engine/replay/replayable.ts';
import { Subjects } from '../../../engine/replay/subject.ts';
import { NotServed } from '../../../instruments/harness/entry.ts';
import { unlessInternal } from '../../../instruments/harness/internal-error.ts';
import type { Checkpoint } from '../../../instruments/rewind/timeline.ts';
import { WAITS } from '../../../instruments/trace/waits.ts';
import { Traffic } from '../../../plan/endpoints.ts';
import type { Borrowing, Job } from '../../../plan/jobs.ts';
import { isQuery } from '../../../plan/model/endpoint-names.ts';
import { type Exchange, isSuccess, type Write } from '../../../plan/model/exchange.ts';
import { isSignIn } from '../../../plan/model/invocation.ts';
import type { Rows } from '../../../plan/model/rows.ts';
import { Untested } from '../../../plan/model/untested.ts';
import type { Observed } from '../../../plan/observed.ts';
import { nameOfPath, pathWith } from '../../../plan/paths.ts';
import { FARTHEST, type RequestPair, requestPairsIn } from '../../../plan/request-pairs.ts';
import type { Replay } from '../observation.ts';
import { type Pause, pairsWithBorrowed, pairsWithCopies } from './partners.ts';
import { canBeSent, type ReplayResult, replayOnce } from './replay.ts';
import type { PausedServer } from './server.ts';
import type { Checkpoints } from './stores.ts';
import { type Announced, endpointOf, type Sendable } from './test-run.ts';

export const MOST_READS = 2;
/** A registration and a login. */
const MOST_SIGN_INS = 2;

/** The plan's knowledge about the requests of all tests. */
export interface PlanKnowledge {
  readonly observed: Observed;
  readonly hasRaces: boolean;
  readonly logins: Pause['logins'];
  isSkipped(endpoint: string): boolean;
  /** Whether other reads make the changes of this read too. */
  isHabit(read: Replay): boolean;
  /** Hears whether a borrowed request has met the subject. */
  onBorrowed(borrowing: Borrowing, hasMet: boolean): void;
}

/** The pauses of one command. It keeps the replays of the present test, each with the checkpoint before it. */
export class Pauses {
  readonly #server: PausedServer;
  readonly #checkpoints: Checkpoints;
  #test: string | undefined;
  #exchanges: Replay[] = [];
  /** Requests that only this pause has sent. */
  #more: Replay[] = [];
  #reads: Announced[] = [];
  #earlier: Announced[] = [];
  #signIns: Announced[] = [];
  #before: Checkpoint = 0;
  /** At that checkpoint. */
  #rows: Rows | undefined;
  #hasListened = false;

  constructor(server: PausedServer, checkpoints: Checkpoints) {
    this.#server = server;
    this.#checkpoints = checkpoints;
  }

  /** The next test may be the same once more. */
  forgetTest(): void {
    this.#test = undefined;
  }

  /** Takes each request, also without a pause. The cases of a write send the last reads before it too. */
  note(announced: Announced, isSkipped: PlanKnowledge['isSkipped']): void {
    if (announced.test !== this.#test) {
      this.#test = announced.test;
      this.#exchanges = [];
      this.#reads = [];
      this.#earlier = [];
      // A set-up may log in for several tests.
      this.#signIns = this.#signIns.filter(({ isShared }) => isShared);
    }
    const endpoint = endpointOf(announced);
    if (!canBeSent(announced) || isSkipped(endpoint)) return;
    if (isQuery(announced.invocation)) this.#reads = [...this.#reads, announced].slice(-MOST_READS);
    if (announced.invocation.kind !== 'request') return;
    this.#earlier = [...this.#earlier, announced].slice(-FARTHEST);
    if (isSignIn(announced.invocation))
      this.#signIns = [...this.#signIns.filter((one) => endpointOf(one) !== endpoint), announced].slice(-MOST_SIGN_INS);
  }

  /**
   * Does the work of one pause. The test then finds the stores as it has left them.
   * @param onOpenTransaction takes the place of the work, which could not see the rows of the test
   */
  async *during<Item>(work: () => AsyncIterable<Item>, onOpenTransaction: () => void): AsyncIterable<Item> {
    const server = this.#server;
    const { instruments } = server;
    const { timeline, take, saveCounts } = this.#checkpoints;
    if (!(await this.#isAtRest())) return onOpenTransaction();
    this.#before = await take(this.#exchanges.length === 0);
    this.#more = [];
    // Each test may make its own tables.
    await instruments.stores.readForeignKeys();
    const restoreCounts = await saveCounts();
    yield* work();
    // A write that follows its response would reach the test.
    if (!server.forks && this.#exchanges.at(-1)?.effect !== undefined)
      await instruments.recorder.rest(WAITS.silence.withJobsMs);
    // The exit of the command tells of a process that has ended.
    await server.reset().catch(unlessInternal);
    await checkpointOrigin(instruments, timeline, this.#before, { restarts: false, hasFiles: false }).restore([]);
    await restoreCounts();
  }

  /** Replays the request of the present pause. @param tracesErrors `said` is an exception, also where the application catches it */
  async replay(announced: Sendable, tracesErrors = false): Promise<Pick<ReplayResult, 'replay' | 'said'>> {
    const { invocation } = announced;
    const headers =
      tracesErrors && this.#server.forks ? { ...invocation.headers, [HEADERS.trace]: '1' } : invocation.headers;
    const sent = { ...announced, invocation: { ...invocation, headers } };
    const { replay, said, rows } = await replayOnce(
      this.#server,
      this.#checkpoints.timeline,
      sent,
      this.#before,
      this.#exchanges.length,
    );
    this.#rows = rows;
    await this.#server.instruments.processes.newExits();
    return { replay: { ...replay, invocation }, said };
  }

  /** Lets later pauses of this test race that replay. */
  keep(replay: Replay): void {
    this.#exchanges.push(replay);
  }

  has({ key }: Exchange): boolean {
    return this.#exchanges.some((one) => one.key === key);
  }

  /** The subject of a job, from the replays in this test. It must have kept that of the job's sample. */
  async subjectOf(job: Job, surroundings: PlanKnowledge): Promise<Subject> {
    const { instruments } = this.#server;
    const live = ({ key }: Exchange) => this.#exchanges.find((one) => one.key === key) as Replay & Write;
    const sample = live(job.sample);
    const planned = job.pairings.map(({ alternatives }) =>
      alternatives
        .filter(({ first }) => live(first)?.effect !== undefined)
        .map((one): RequestPair => ({ ...one, first: live(one.first), second: live(one.second) })),
    );
    const isAtLimit = planned.flat().some((one) => one.isAtLimit);
    const hasCopies = isAtLimit || (job.hasOwnCases && surroundings.hasRaces);
    const pause = this.#pauseFor(surroundings);
    const copies = hasCopies ? await pairsWithCopies(sample, pause) : [];
    const requestPairs = [
      ...planned,
      ...(job.hasOwnCases ? copies.map((one) => [one]) : []),
      ...(isAtLimit ? copies.map((one) => [{ ...one, isAtLimit }]) : []),
      ...(await pairsWithBorrowed(sample, job.borrowings, pause, surroundings.onBorrowed)),
    ];
    for (const read of this.#reads) if (read.key !== sample.key) this.#more.push((await this.#replayMore(read)).replay);
    instruments.requester.forgetProfiles();
    instruments.recorder.forgetDurableCalls();
    await instruments.processes.newExits();

    const subjects = new Subjects(this.#replayableFor(job, sample, surroundings), { dropsReads: true });
    const sound = this.#server.forks ? requestPairs : await withSoundPartners(subjects, sample, requestPairs);
    // These two need a read that has followed the write.
    const { read, twoItems, ...own } = subjects.of(sample, sound);
    const missed = planned.flatMap(([pair], place) =>
      pair && sound[place]!.length === 0
        ? { what: `${pair.first.endpoint} against ${pair.second.endpoint}`, why: UNSOUND_PARTNER }
        : [],
    );
    const subject = { ...own, missed };
    return job.hasOwnCases ? subject : { ...subject, share: 'pairs', pairs: () => subjects.pairsOf(sound) };
  }

  #replayableFor(job: Job, sample: Replay & Write, { observed, isSkipped, isHabit }: PlanKnowledge): Replayable {
    const { instruments, resetForCase } = this.#server;
    function of(one: Exchange) {
      const { endpoint, effect } = one as Replay;
      if (effect === undefined) return undefined;
      const { id } = pathWith(effect);
      // In the state of this test, a borrowed request may take a path that no test takes.
      const path =
        one === sample ? job.path : observed.paths.all.find((own) => own.endpoint.name === endpoint && own.id === id);
      const name = nameOfPath(endpoint, id);
      return { id, name, title: path?.title ?? name, sample: one as Write };
    }
    return {
      instruments,
      reset: resetForCase,
      rows: this.#rows,
      ofAllTests: observed.traffic.exchanges,
      noise: observed.usage.noiseIn([...observed.traffic.exchanges, ...this.#exchanges, ...this.#more]),
      timeline: this.#checkpoints.timeline,
      traffic: this.#trafficOf([...this.#exchanges, ...this.#more], observed),
      paths: {
        of,
        nearestTo: (one) => of(one) ?? observed.paths.nearestTo(one),
        isSkipped: ({ endpoint }) => isSkipped(endpoint),
      },
      isHabit: (read) => isHabit(read as Replay),
      // Earlier checkpoints belong to earlier pauses.
      hasShownAll: (one) => (one as Replay).hasEndedIdle === true && one.before >= this.#before,
    };
  }

  #pauseFor({ observed, logins }: PlanKnowledge): Pause {
    const { stores } = this.#server.instruments;
    return {
      rows: this.#rows!,
      earlier: this.#earlier,
      signIns: this.#signIns,
      logins,
      send: (request, from) => this.#replayMore(request, from),
      checkpoint: () => this.#checkpoints.take(),
      keep: (replay) => {
        this.#more.push({ ...replay, place: this.#exchanges.length + this.#more.length, isBorrowed: true });
        return this.#more.at(-1) as Replay & Write;
      },
      requestPairsOf: (own, other) => requestPairsIn(this.#trafficOf([own, other], observed), stores.foreignKeys),
    };
  }

  #trafficOf(exchanges: readonly Replay[], { paths }: Observed): Traffic {
    const isWriteEndpoint = ({ endpoint }: Exchange) => paths.all.some((path) => path.endpoint.name === endpoint);
    return new Traffic(
      exchanges,
      (one) => (one as Replay).effect !== undefined && (!one.isRead || isWriteEndpoint(one)),
    );
  }

  #replayMore(request: Sendable, from: Checkpoint | 'now' = this.#before): Promise<ReplayResult> {
    const place = this.#exchanges.length + this.#more.length;
    const before = from === 'now' ? this.#before : from;
    return replayOnce(this.#server, this.#checkpoints.timeline, request, before, place, from !== 'now');
  }

  /** Without forks, the test's own calls pass the proxies too. Its open transaction would hide all that a request writes. */
  async #isAtRest(): Promise<boolean> {
    const { recorder } = this.#server.instruments;
    if (this.#server.forks) return true;
    if (!this.#hasListened) await recorder.listenWhileIdle();
    this.#hasListened = true;
    await recorder.rest(WAITS.silence.ms);
    recorder.background.forgetStrays();
    return recorder.until('leak', () => recorder.reading.inTransaction.length === 0, WAITS.repair.leastMs);
  }
}

const UNSOUND_PARTNER = 'a replay of the partner does not repeat what it has done';

/** No rewind reaches the memory of Node.js. So a partner has to show that it replays, as its own job may not have run yet. */
async function withSoundPartners(subjects: Subjects, sample: Write, all: readonly (readonly RequestPair[])[]) {
  const unsound = new Set<Exchange>();
  for (const partner of new Set(all.flat().flatMap(({ first, second }) => [first, second]))) {
    if (partner === sample || !isSuccess(partner) || partner.changes.length === 0) continue;
    await subjects.control(partner).catch((thrown) => {
      if (!(thrown instanceof Untested || thrown instanceof NotServed)) throw thrown;
      unsound.add(partner);
    });
  }
  return all.map((requestPairs) =>
    requestPairs.filter(({ first, second }) => !unsound.has(first) && !unsound.has(second)),
  );
}
