import type { Profiler } from 'node:inspector';
import type { CoverageLine } from '../../contract.ts';
import { CALL_HOOK } from '../entries/call-site.ts';
import { files } from '../hooks/originals.ts';
import { entryAt, mapOfFile, type Position, through } from '../lines/source-maps.ts';
import { changed, realPathOf, type Sources } from './sources.ts';

const LINE_BREAK = /\r\n|[\n\r\u2028\u2029]/g;
/** Jest, Vitest and `Module.wrap` put a function around a module, which no map accounts for. */
const WRAPPER =
  /^(?:\(\{"Object\.<anonymous>":function\(|'use strict';async \(|\(function \(exports, )[^)]*\)[ =>]*\{+ ?/;
/** The fields of a class, and the counters of Istanbul, whose map names a wrong line. */
const NO_FUNCTION = /^(?:<\w+_initializer>|cov_[\da-z]{8,11})$/;

/** Code that V8 runs, and that stems from a changed file. */
export class Script {
  readonly #sources: Sources;
  readonly #length: number;
  readonly #wrapperLength: number;
  readonly #lineOffsets: readonly number[];

  /** Throws where the lines of `text` cannot be traced to the source. */
  constructor(sources: Sources, text: string) {
    this.#sources = sources;
    this.#length = text.length;
    this.#wrapperLength = WRAPPER.exec(text)?.[0].length ?? 0;
    this.#lineOffsets = [0, ...Array.from(text.matchAll(LINE_BREAK), (match) => match.index + match[0].length)];
    if (sources.map === undefined && !keepsPositions(text.slice(this.#wrapperLength), sources.file)) {
      throw new Error(`${sources.file} was transformed without a source map`);
    }
  }

  /** Both numbers count from 0. */
  locationOf(offset: number): { lineNumber: number; columnNumber: number } {
    let [low, high] = [0, this.#lineOffsets.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (this.#lineOffsets[middle]! <= offset) low = middle;
      else high = middle - 1;
    }
    return { lineNumber: low, columnNumber: offset - this.#lineOffsets[low]! };
  }

  /** Empty for the body of a module or a class, and for a function of an unchanged file. */
  linesOf(name: string, { startOffset, endOffset }: Profiler.CoverageRange): readonly CoverageLine[] {
    const isModule = startOffset < this.#wrapperLength || (name === '' && endOffset - startOffset >= this.#length);
    if (isModule || NO_FUNCTION.test(name)) return [];
    return this.#startsOf(startOffset, endOffset)
      .map((running) => through(this.#sources.map, running) ?? running)
      .map((loaded) => through(mapOfFile(loaded.file), loaded) ?? loaded)
      .map(({ file, line }) => ({ file: realPathOf(file), line }))
      .filter(({ file }) => changed.has(file));
  }

  /** A map may lack the first token of a function. Then the entry before it on its line counts, and the first one inside. */
  #startsOf(startOffset: number, endOffset: number): readonly Position[] {
    const map = this.#sources.map ?? mapOfFile(this.#sources.file);
    if (map === undefined || (!this.#sources.map && changed.has(this.#sources.file)))
      return [this.#positionOf(startOffset)];
    const starts: Position[] = [];
    for (let offset = startOffset; offset < endOffset; offset++) {
      const position = this.#positionOf(offset);
      const { generatedLine, generatedColumn, originalSource } = entryAt(map, position);
      if (originalSource === undefined || generatedLine !== position.line - 1) continue;
      if (generatedColumn === position.column - 1) return [...starts, position];
      if (offset === startOffset) starts.push(position);
    }
    return starts;
  }

  #positionOf(offset: number): Position {
    const { lineNumber, columnNumber } = this.locationOf(offset);
    const column = columnNumber + 1 - (lineNumber === 0 ? this.#wrapperLength : 0);
    return { file: this.#sources.file, line: lineNumber + 1, column };
  }
}

/** Only lengths are compared, since Node.js puts spaces in the place of types. The adapter's own calls move no line. */
function keepsPositions(text: string, file: string): boolean {
  const linesIn = (code: string) => code.replace(/^\uFEFF/, '').split(LINE_BREAK);
  const running = linesIn(text);
  const isRewritten = (line = '') => line.includes(CALL_HOOK) || /^\s*, "[\w$]+"\)/.test(line);
  return linesIn(files.readFileSync(file, 'utf8')).every(
    (line, at) =>
      line === '' || line.startsWith('#!') || line.length === running[at]?.length || isRewritten(running[at]),
  );
}
