import { type Debugger, type Profiler, Session } from 'node:inspector';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { CoverageLine } from '../../contract.ts';
import { ask } from '../hooks/inspector.ts';
import { Script } from './script.ts';
import type { Sources } from './sources.ts';

type Parsed = Debugger.ScriptParsedEventDataType;

interface Watched {
  readonly sources: Sources;
  readonly startLine: number;
  readonly startColumn: number;
  /** By the range of a function. */
  readonly lines: Map<string, readonly CoverageLine[]>;
  script?: Script;
}

const MANY_SCRIPTS = 3000;

const { post } = Session.prototype;

/** V8's counts of calls in this thread. */
export class Counters {
  /** The session keeps the original `post`, since the hook on that method would take it for another profiler. */
  readonly #session = Object.assign(new Session(), { post });
  readonly #watched = new Map<string, Watched>();
  #newScripts = 0;

  constructor() {
    this.#session.connect();
    ask(this.#session, 'Profiler.enable');
    this.#start();
  }

  get isWatching(): boolean {
    return this.#watched.size > 0;
  }

  get holdsManyScripts(): boolean {
    return this.#newScripts > MANY_SCRIPTS;
  }

  /** V8 keeps all code that has run while it counts, and each reading visits that code. */
  restart(): void {
    this.#newScripts = 0;
    ask(this.#session, 'Profiler.stopPreciseCoverage');
    collectGarbage();
    this.#start();
  }

  /** The listener also gets all earlier scripts. */
  onScript(listener: (script: Parsed) => void): void {
    this.#session.on('Debugger.scriptParsed', ({ params }) => {
      this.#newScripts++;
      listener(params);
    });
    ask(this.#session, 'Debugger.enable', { maxScriptsCacheSize: 0 });
    ask(this.#session, 'Debugger.setSkipAllPauses', { skip: true });
  }

  watch({ scriptId, startLine, startColumn }: Parsed, sources: Sources): void {
    this.#watched.set(scriptId, { sources, startLine, startColumn, lines: new Map() });
  }

  /** The functions of changed files that have run since the last call. */
  take(): readonly CoverageLine[] {
    if (!this.isWatching) return [];
    const scripts: Profiler.ScriptCoverage[] = ask(this.#session, 'Profiler.takePreciseCoverage').result;
    return scripts
      .filter(({ scriptId }) => this.#watched.has(scriptId))
      .flatMap(({ scriptId, functions }) =>
        functions
          .filter(({ ranges }) => ranges.some(({ count }) => count > 0))
          .flatMap((one) => this.#linesOf(scriptId, one)),
      );
  }

  #start(): void {
    // Without `detailed`, V8 turns its optimizer off for all code.
    ask(this.#session, 'Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  #linesOf(scriptId: string, { functionName, ranges }: Profiler.FunctionCoverage): readonly CoverageLine[] {
    const watched = this.#watched.get(scriptId)!;
    const range = ranges[0]!;
    const key = `${range.startOffset}-${range.endOffset} ${functionName}`;
    const known = watched.lines.get(key);
    if (known !== undefined) return known;
    watched.script ??= new Script(
      watched.sources,
      ask(this.#session, 'Debugger.getScriptSource', { scriptId }).scriptSource,
    );
    const lines = watched.script.linesOf(functionName, range);
    watched.lines.set(key, lines);
    if (lines.length > 0) this.#keepUnoptimized(scriptId, range);
    return lines;
  }

  /** V8 misses the calls of optimized code. It optimizes no function in which a debugger has looked for breakpoints. */
  #keepUnoptimized(scriptId: string, { startOffset, endOffset }: Profiler.CoverageRange): void {
    const { script, startLine, startColumn } = this.#watched.get(scriptId)!;
    const [start, end] = [startOffset, endOffset].map((offset) => {
      const { lineNumber, columnNumber } = script!.locationOf(offset);
      const column = columnNumber + (lineNumber === 0 ? startColumn : 0);
      return { scriptId, lineNumber: Math.max(0, lineNumber + startLine), columnNumber: Math.max(0, column) };
    });
    ask(this.#session, 'Debugger.getPossibleBreakpoints', { start, end });
  }
}

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  if (globalThis.gc === undefined) setFlagsFromString('--no-expose-gc');
}
