/**
 * Finds the lines of a repair before it is tried, since the lines decide what has to be tried.
 *
 * A transaction from the read in `load()` to the write in `save()` is a block of their common caller. That block also has all other calls
 * of those two functions, so the repair grows to them. A lock on a line that other code runs too moves to its caller, as a query of its own.
 */
import type { Frame } from '@qflow/core';
import { isEqual } from 'es-toolkit';
import type { CaseRequest } from '../cases/case.ts';
import type { Site } from '../findings/locator.ts';
import type { Line } from '../instruments/code/sources.ts';
import type { Call } from '../instruments/trace/call.ts';
import { isStatement } from '../instruments/trace/statement.ts';
import { privateDepthOf } from './callers.ts';
import {
  areInOneTransaction,
  type Candidate,
  type Change,
  callsBetween,
  firstStatementBeside,
  transactionAround,
  transactionOf,
} from './candidate.ts';

export interface PlacedChange extends Change {
  readonly site: Site;
  /** The line to change. Absent where no stack has a line of the entry. */
  readonly line: Line | undefined;
  /** Of a transaction. */
  readonly until?: Line | undefined;
  readonly commits?: readonly Line[];
  /** The lines within it that other code runs too. */
  readonly shared?: readonly Line[];
  /** Its line leads to further calls on that side, in a function of the project. */
  readonly isWide: { readonly before: boolean; readonly after: boolean };
  /** No line of this entry alone can take it. */
  readonly isMisplaced: boolean;
}

export interface PlacedCandidate extends Candidate {
  readonly changes: readonly PlacedChange[];
}

export interface Code {
  siteOf(request: CaseRequest, call: Call): Promise<Site>;
  sendersOf(shape: string): readonly string[];
}

/** Of the writes before a handler, and of those after it. */
const MOST_OF_MIDDLEWARE = 4;
const NARROW = { before: false, after: false };

const isSameLine = (one: Frame, other: Frame): boolean => one.file === other.file && one.line === other.line;

export class Places {
  readonly #code: Code;
  readonly #name: string;
  readonly #changes: Change[];

  constructor(code: Code, { name, changes }: Candidate) {
    this.#code = code;
    this.#name = name;
    this.#changes = [...changes];
  }

  async find(): Promise<PlacedCandidate> {
    for (const [place, change] of this.#changes.entries())
      if (change.mayShrink) this.#changes[place] = await this.#withoutMiddleware(change);
    const changes: PlacedChange[] = [];
    for (const change of this.#changes) {
      const site = await this.#siteOf(change.request, change.call);
      const plain = { ...change, site, line: site.lines[0], isWide: NARROW, isMisplaced: false };
      if (change.kind === 'unique-index') changes.push(plain);
      else changes.push(await (change.kind === 'lock' ? this.#lock(plain) : this.#transaction(plain)));
    }
    return { name: this.#name, changes };
  }

  /** The widest part of a transaction whose first and last write have a common function. */
  async #withoutMiddleware(change: Change): Promise<Change> {
    const { request, call, last } = change;
    const writes = callsBetween(request, call, last!).filter(({ kind, to }) => kind === 'write' && to === call.to);
    for (const [from, first] of writes.slice(0, MOST_OF_MIDDLEWARE + 1).entries()) {
      const { lines, hasStack } = await this.#siteOf(request, first);
      if (!hasStack) break;
      for (const end of writes
        .slice(from + 1)
        .reverse()
        .slice(0, MOST_OF_MIDDLEWARE + 1)) {
        if (lines.length === 0 || areInOneTransaction(request, first, end)) break;
        const { lines: ofEnd } = await this.#siteOf(request, end);
        if (commonDepthsOf(lines, ofEnd)) return transactionAround(request, change.lane, first, end);
      }
    }
    return change;
  }

  async #lock(lock: PlacedChange): Promise<PlacedChange> {
    const { request, call, site, lane } = lock;
    // A stack without a line of the entry is that of a middleware or a library.
    if (site.lines.length === 0) return { ...lock, isMisplaced: site.hasStack };
    const [common] = commonDepthsOf(site.lines, (await this.#siteOf(request, lock.write!)).lines) ?? [];
    const depth = await this.#privateDepthOf(call, site, common);
    const line = site.lines[depth];
    if (line === undefined) return { ...lock, isMisplaced: true };
    if (depth === 0) return lock;
    const isWide = { before: true, after: false };
    if (this.#changes.some((one) => one.lane === lane && one.last)) return { ...lock, line, isWide };
    // A lock ahead of that line has to be in the transaction of the read, so the shared function must not begin that.
    const edge = await this.#edgeOf(request, call, line, 'before');
    const start = firstStatementBeside(request, call);
    const end = transactionOf(request, call).at(-1)!;
    const isInner =
      start === edge ? await this.#passes(request, end, line) : !transactionOf(request, call).includes(edge);
    return isInner ? { ...lock, isMisplaced: true } : { ...lock, line, isWide };
  }

  async #transaction(change: PlacedChange): Promise<PlacedChange> {
    const { request, site } = change;
    const { lines: ofLast, hasStack } = await this.#siteOf(request, change.last!);
    if (!site.hasStack && !hasStack) return change;
    const [from, to] = commonDepthsOf(site.lines, ofLast) ?? [];
    if (from === undefined || to === undefined) return { ...change, until: ofLast[0], isMisplaced: true };
    const inner = { ...change, line: site.lines[from], until: ofLast[to] };
    const depth = await this.#privateDepthOf(change.call, site, from);
    const [line, until] = depth > from ? [site.lines[depth], site.lines[depth]] : [inner.line, inner.until];
    const isWide = { before: line !== site.lines[0], after: until !== ofLast[0] };
    // A transaction that exists gets its level where it begins.
    const isOpen = transactionOf(request, change.call).includes(change.last!);
    if (line === undefined || until === undefined || (depth > from && isOpen)) return { ...inner, isMisplaced: true };
    if (isOpen) return inner;

    const call = isWide.before ? await this.#edgeOf(request, change.call, line, 'before') : change.call;
    const last = isWide.after ? await this.#edgeOf(request, change.last!, until, 'after') : change.last!;
    const { commits, shared } = await this.#commitsOf({ ...change, call, last }, line);
    const handed = depth > 0 && !['django', 'sqlalchemy'].includes(site.manager) ? site.lines.slice(0, 1) : [];
    return { ...change, call, last, line, until, isWide, commits, shared: [...handed, ...shared] };
  }

  /** With the other libraries, a block around the calls takes the place of their commits. */
  async #commitsOf({ request, call, last, site }: PlacedChange, line: Line) {
    const [commits, shared]: [Line[], Line[]] = [[], []];
    const between = ['sqlalchemy', 'sql'].includes(site.manager) ? callsBetween(request, call, last!) : [];
    for (const one of between.filter(({ kind, to }) => kind === 'commit' && to === call.to)) {
      const own = await this.#siteOf(request, one);
      const [first] = own.lines;
      if (first === undefined || !/\bcommit\b/i.test(first.source)) continue;
      commits.push(first);
      const helpers = own.lines.findIndex(({ frame }) => isInFunctionOf(frame, line.frame));
      if (helpers > 0 && privateDepthOf(own, { helpers, tried: [own], hasOtherSenders: false }) > 0) shared.push(first);
    }
    return { commits, shared };
  }

  /** Without the lines at which middlewares and decorators run the handler. */
  async #siteOf(request: CaseRequest, call: Call): Promise<Site> {
    const site = await this.#code.siteOf(request, call);
    const lines = site.lines.filter(({ runsHandler }) => !runsHandler);
    return { ...site, lines, isDirect: site.isDirect && lines[0] === site.lines[0] };
  }

  async #privateDepthOf({ shape }: Call, site: Site, helpers = site.lines.length): Promise<number> {
    const tried: Site[] = [];
    for (const { request, call } of this.#changes) tried.push(await this.#siteOf(request, call));
    const names = this.#changes.map(({ request }) => request.name);
    const hasOtherSenders = this.#code.sendersOf(shape).some((name) => !names.includes(name));
    return privateDepthOf(site, { helpers, tried, hasOtherSenders });
  }

  async #passes(request: CaseRequest, call: Call, line: Line): Promise<boolean> {
    return (await this.#siteOf(request, call)).lines.some(({ frame }) => isSameLine(frame, line.frame));
  }

  /** The outermost statement on one side of a call that the same line leads to. Each probe is a run, so this is a binary search. */
  async #edgeOf(request: CaseRequest, call: Call, line: Line, side: 'before' | 'after'): Promise<Call> {
    const all = request.calls.filter((one) => isStatement(one) && one.to === call.to && one.isOfJob === call.isOfJob);
    const place = all.indexOf(call);
    const outwards = side === 'before' ? all.slice(0, place + 1).reverse() : all.slice(place);
    let [inside, outside] = [0, outwards.length];
    while (outside - inside > 1) {
      const middle = Math.floor((inside + outside) / 2);
      if (await this.#passes(request, outwards[middle]!, line)) inside = middle;
      else outside = middle;
    }
    return outwards[inside] ?? call;
  }
}

export const isInFunctionOf = (one: Frame, other: Frame): boolean =>
  one.file === other.file && one.function === other.function;

/** The depths of the innermost function that leads to both calls, in each of their stacks. */
export function commonDepthsOf(
  first: readonly Pick<Line, 'frame'>[],
  last: readonly Pick<Line, 'frame'>[],
): readonly [number, number] | undefined {
  const callersOf = (lines: typeof first, depth: number) => lines.slice(depth + 1).map(({ frame }) => frame);
  for (const [depth, { frame: from }] of first.entries()) {
    const own = last.findIndex(({ frame: until }, at) => {
      if (!isInFunctionOf(until, from)) return false;
      const hasSameCallers = isEqual(callersOf(last, at), callersOf(first, depth));
      // One line that leads to two other functions only dispatches, and one helper may send both calls for different callers.
      if (isSameLine(from, until)) return hasSameCallers && Math.min(depth, at) === 0;
      // Only their callers tell two functions without a name apart.
      return (from.line ?? 0) < (until.line ?? 0) && (from.function !== undefined || hasSameCallers);
    });
    if (own >= 0) return [depth, own];
  }
  return undefined;
}
