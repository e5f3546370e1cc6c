import type { SourceFrame } from '@qflow/adapters';
import type { CodePlace, DataLibrary, Frame } from '@qflow/core';
import type { CaseRequest } from '../cases/case.ts';
import type { Step } from '../cases/steps.ts';
import type { Changes } from '../instruments/changes/changes.ts';
import { withoutWrapper } from '../instruments/code/callers.ts';
import { managerAmong } from '../instruments/code/library.ts';
import { watchFiles } from '../instruments/code/log-files.ts';
import { spellsSql } from '../instruments/code/plumbing.ts';
import { type Line, Sources, type SourceText } from '../instruments/code/sources.ts';
import { type Stack, stacksIn } from '../instruments/code/stacks.ts';
import { injectedAmong, stacksFileOf, watchStacks } from '../instruments/code/stacks-file.ts';
import { frameOfComment } from '../instruments/code/tags.ts';
import { type Instruments, logDelayMsOf } from '../instruments/harness/instruments.ts';
import { type Call, hasData, isSame, keyOf } from '../instruments/trace/call.ts';
import { decisiveCalls } from './decisive-calls.ts';
import { isRace, type Occurrence, requestIn } from './occurrence.ts';
import { writesAny, wrongRowsIn } from './wrong-rows.ts';

const MOST_CALLERS = 4;
/** So many distinct statements show which frames they all pass through. */
const COMPARED_CALLS = 3;

type Context = Pick<Instruments, 'run' | 'application' | 'waits' | 'sandbox'>;

export interface Site {
  /** The project's lines from that of the statement on, the innermost first. */
  readonly lines: readonly Line[];
  /** False where neither an adapter nor a log has given a stack. */
  readonly hasStack: boolean;
  /** Its first line builds the statement, and does not leave that to a helper of the project. */
  readonly isDirect: boolean;
  /** The library in whose terms that line is written. */
  readonly library: DataLibrary;
  /** The library that begins and ends its transactions. */
  readonly manager: DataLibrary;
  /** The code around those lines. */
  readonly texts: readonly SourceText[];
}

/** The stack of a failed call. */
interface Probed {
  /** The project's frames. */
  readonly own: readonly Frame[];
  /** With those of libraries. Empty where the stack comes from a log. */
  readonly whole: readonly SourceFrame[];
}

/** The part of their knowledge that all workers share. */
export interface Located {
  readonly framesByCall: Map<string, Probed>;
  sources?: Promise<Sources>;
  /** Of `--since`. */
  changes?: Changes | undefined;
}

/**
 * Finds the code behind a call. A proxy sees only `select … from cards`, and not the line that has sent it.
 *
 * So the locator sends the request once more, and fails that one call. The error has a stack, which an adapter writes down, or which
 * the application logs. The project's innermost frame in it is the line, unless all calls pass through that frame.
 */
export class Locator {
  readonly #context: Context;
  readonly #startNs: number;
  readonly #located: Located;
  readonly #found: Located['framesByCall'];
  /** The calls that have had their probe here. */
  readonly #tried = new Set<string>();
  /** The log of the latest probe has arrived by then. */
  #loggedAtNs = 0;

  /** No fault has been injected yet, so the stacks that are logged by now belong to none. */
  constructor(context: Context, located: Located) {
    this.#context = context;
    this.#located = located;
    this.#found = located.framesByCall;
    this.#startNs = context.run.cluster.clock.nowNs();
  }

  /** The error that the application has logged within this time, and its place. */
  async errorBetween(
    fromNs: number,
    toNs: number,
  ): Promise<{ readonly error: string | undefined; readonly places: readonly CodePlace[] }> {
    const [stack] = await this.#own(await this.#logged(fromNs, toNs));
    const remark = `The uncaught ${stack?.error ?? 'error'} comes from here.`;
    return { error: stack?.error, places: await this.#placeOf(stack?.frames ?? [], remark) };
  }

  async placesOf(occurrence: Occurrence): Promise<readonly CodePlace[]> {
    const { violation } = occurrence;
    if (violation.rule === 'early-job') {
      const sources = await this.#files();
      const frames = await sources.withoutRelays(await sources.ofCall({ frames: violation.frames, isInTests: true }));
      return this.#placeOf(frames, 'The job is queued here, and a worker may take it before the commit.');
    }
    const places: CodePlace[] = [];
    for (const { step, remark, isCheck } of decisiveCalls(occurrence)) {
      const { shape, comment } = step.call;
      const tagged = frameOfComment(comment);
      const logged = tagged?.line === undefined ? await this.#framesOf(occurrence, step) : [];
      const ofTags = tagged === undefined ? [] : await (await this.#files()).own([tagged]);
      for (const place of await this.#placeOf(logged.length > 0 ? logged : ofTags, remark))
        places.push({ ...place, call: shape, ...(isCheck && { isCheck }) });
    }
    return [
      ...new Map(
        places.toReversed().map((place) => [JSON.stringify({ ...place, remark: '', isCheck: false }), place]),
      ).values(),
    ].reverse();
  }

  /** The line that sends a call of a request, and the library in whose terms that line is written. */
  async siteOf(request: CaseRequest, call: Call): Promise<Site> {
    const sources = await this.#files();
    const [first] = await this.#framesOfCall(request, call);
    const { own = [], whole = [] } = this.#found.get(probeKeyOf(request, call)) ?? {};
    const frames = first === undefined ? [] : own.slice(own.indexOf(first));
    const lines = await Promise.all(frames.map((frame) => sources.lineAt(frame)));
    const library = await this.#libraryAt(first ?? {}, request, call);
    return {
      lines,
      hasStack: own.length + whole.length > 0,
      isDirect: first === own[0] || spellsSql(lines[0]?.source ?? ''),
      library,
      manager: whole.length === 0 && sources.isOfDjango ? 'django' : managerAmong(whole),
      texts: await sources.textsAround(first),
    };
  }

  /** The line that leads to the failed call of a test's request, or to all its damage, in a branch that only tests take. */
  async switchForTestsIn(occurrence: Occurrence): Promise<Frame | undefined> {
    if (!occurrence.requests?.[0]?.test) return undefined;
    const calls = decisiveCalls(occurrence).map(({ step }) => step);
    const step = calls.find(({ call }) =>
      isRace(occurrence) ? call.kind === 'write' : occurrence.point && isSame(call, occurrence.point),
    );
    const found = step && this.#callOf(occurrence, step);
    if (found === undefined || !(await (await this.#files()).hasSwitchForTests())) return undefined;
    const switchOf = async (call: Call) =>
      (await this.#files()).switchForTestsAmong(await this.#probe(found.request, call));
    let place = await switchOf(found.call);
    if (place !== undefined || isRace(occurrence)) return place;

    // A kill before such a branch loses its writes too.
    const later = found.calls.slice(found.calls.indexOf(found.call));
    const damage = wrongRowsIn(occurrence);
    for (const lost of later.filter((call) => call.kind === 'write' && writesAny(call, damage))) {
      place = await switchOf(lost);
      if (place === undefined) break;
    }
    return place;
  }

  /** Whether the code sorts anything on its way to the decisive call. */
  async sortsBefore(occurrence: Occurrence): Promise<boolean> {
    const [first] = decisiveCalls(occurrence);
    const found = first && this.#callOf(occurrence, first.step);
    return found !== undefined && (await this.#files()).hasSortAmong(await this.#probe(found.request, found.call));
  }

  /** Keeps the log of the latest probe apart from later work. */
  async untilLogged(): Promise<void> {
    const leftMs = (this.#loggedAtNs - this.#context.run.cluster.clock.nowNs()) / 1e6;
    if (leftMs > 0) await this.#context.waits.sleep('log', Math.ceil(leftMs) + 1);
  }

  /** The call of a step among those that its request makes without a fault. */
  #callOf(occurrence: Occurrence, step: Step) {
    const request = requestIn(occurrence, step.lane);
    const key = keyOf(step.call!);
    // The trace of a race counts the calls of both requests.
    const inLane = occurrence.steps.filter(
      ({ call, lane }) => call !== undefined && keyOf(call) === key && lane === step.lane,
    );
    const nth = isRace(occurrence) ? inLane.indexOf(step) + 1 : step.call!.occurrence;
    const calls = request?.calls.filter((one) => hasData(one) && !one.isPoll) ?? [];
    const savepoints = request?.calls.flatMap(({ savepointsBefore = [] }) => savepointsBefore) ?? [];
    // A commit without writes still releases the locks of a race.
    const commits = isRace(occurrence) ? (request?.calls.filter(({ kind }) => kind === 'commit') ?? []) : [];
    const call = [...calls, ...savepoints, ...commits].find((one) => keyOf(one) === key && one.occurrence === nth);
    return request && call && { request, call, calls };
  }

  async #framesOf(occurrence: Occurrence, step: Step): Promise<readonly Frame[]> {
    const found = this.#callOf(occurrence, step);
    return found === undefined ? [] : this.#framesOfCall(found.request, found.call);
  }

  async #framesOfCall(request: CaseRequest, call: Call): Promise<readonly Frame[]> {
    const calls = request.calls.filter((one) => hasData(one) && !one.isPoll);
    const frames = await this.#probe(request, call);
    if (frames.length === 0) return [];
    const spelled = await (await this.#files()).fromStatement(frames, call.touches);
    if (spelled !== undefined) return spelled;
    const isOther = (one: Call): boolean => one.dependency === call.dependency && keyOf(one) !== keyOf(call);
    const others = calls
      .filter(isOther)
      .sort((one, other) => Number(other.kind === call.kind) - Number(one.kind === call.kind));
    const stacks = [];
    for (const other of others.slice(0, COMPARED_CALLS - 1)) stacks.push(await this.#probe(request, other));
    const isOfMapper = (await this.#libraryAt(frames[0]!, request, call)) !== 'sql';
    return (await this.#files()).withoutRelays(withoutWrapper(frames, stacks, isOfMapper));
  }

  async #libraryAt(frame: Frame, request: CaseRequest, call: Call): Promise<DataLibrary> {
    return (await this.#files()).libraryAt(frame, this.#found.get(probeKeyOf(request, call))?.whole ?? []);
  }

  async #probe(request: CaseRequest, call: Call): Promise<readonly Frame[]> {
    const { cluster } = this.#context.run;
    const key = probeKeyOf(request, call);
    if (this.#found.has(key) || this.#tried.has(key)) return this.#found.get(key)?.own ?? [];
    this.#tried.add(key);
    const keep = (own: Probed['own'] = [], whole: Probed['whole'] = []) =>
      own.length + whole.length > 0 && this.#found.set(key, { own, whole });
    await request.failAt?.(call, async (send) => {
      const sources = await this.#files();
      const gained = await watchFiles(sources.logs);
      await using stacks = await watchStacks(stacksFileOf(cluster));
      const fromNs = cluster.clock.nowNs();
      if (!(await send())) return;
      const mayHaveEarlierLines = fromNs < this.#loggedAtNs;
      this.#loggedAtNs = cluster.clock.nowNs() + logDelayMsOf(this.#context) * 1e6;
      let isOfTest = false;
      const hasStack = async (): Promise<boolean> => {
        const failed = injectedAmong(await stacks.read(), call.protocol);
        if (failed !== undefined) keep(await sources.ofCall(failed), failed.frames);
        isOfTest = failed?.isInTests === true;
        return Boolean(this.#found.get(key)?.own.length);
      };
      if ((await hasStack()) || (await this.untilLogged().then(hasStack))) return;
      // The adapter has seen no line of the project. A test runner prints late, so its log may have the stack of an earlier case.
      if (isOfTest) return;
      if (mayHaveEarlierLines && !this.#found.has(key)) return void this.#tried.delete(key);
      const [logged] = await this.#own(await this.#logged(fromNs, Infinity));
      // Other deployments may write into the same files, so a second stack there leaves both in doubt.
      const filed = logged === undefined ? await this.#own(stacksIn(await gained())) : [];
      const stack = logged ?? (new Set(filed.map(textOf)).size === 1 ? filed[0] : undefined);
      keep(stack?.frames);
    });
    return this.#probe(request, call);
  }

  async #logged(fromNs: number, toNs: number): Promise<readonly Stack[]> {
    const { run, application } = this.#context;
    const callers = application.services.flatMap(({ calls = [], nodes }) => (calls.length > 0 ? nodes : []));
    const ofNodes = run.cluster.nodes
      .filter(({ name }) => callers.includes(name))
      .map(async (node) => {
        const lines = (await run.cluster.logs?.(node)) ?? [];
        const between = (from: number, to: number) =>
          stacksIn(lines.filter(({ timeNs }) => timeNs >= from && timeNs <= to).map(({ text }) => text));
        const usual = new Set(between(-Infinity, this.#startNs).map(textOf));
        return between(fromNs, toNs).filter((stack) => !usual.has(textOf(stack)));
      });
    return (await Promise.all(ofNodes)).flat();
  }

  async #own(stacks: readonly Stack[]): Promise<readonly Stack[]> {
    const own = stacks.map(async ({ error, frames }) => ({ error, frames: await (await this.#files()).own(frames) }));
    return (await Promise.all(own)).filter(({ frames }) => frames.length > 0);
  }

  async #placeOf([frame, ...callers]: readonly Frame[], remark: string): Promise<readonly CodePlace[]> {
    if (frame === undefined) return [];
    const source = await (await this.#files()).excerptAt(frame);
    const { changes } = this.#located;
    const changed = changes && (await (await this.#files()).changedAmong([frame, ...callers], changes.changedLinesOf));
    const shown = callers.slice(0, MOST_CALLERS);
    return [{ ...frame, ...(source && { source }), remark, callers: shown, ...(changed && { changed }) }];
  }

  #files(): Promise<Sources> {
    const { hosting, requests } = this.#context.application;
    this.#located.sources ??= Sources.in(hosting.directory, requests.name);
    return this.#located.sources;
  }
}

const probeKeyOf = ({ name }: CaseRequest, call: Call): string => `${name} ${keyOf(call)} ${call.occurrence}`;

const textOf = (stack: Stack): string => JSON.stringify(stack);
