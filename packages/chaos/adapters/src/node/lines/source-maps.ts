import fs from 'node:fs';
import { findSourceMap, SourceMap, type SourceMapping } from 'node:module';
import { dirname, isAbsolute, resolve } from 'node:path';
import type { SourceFrame } from '../../failed-call.ts';
import { quietly } from '../../quietly.ts';
import { pathOf } from '../hooks/callers.ts';

/** Both numbers count from 1. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export interface PlacedMap {
  readonly map: SourceMap | undefined;
  /** Its sources are relative to this folder. */
  readonly folder: string;
  readonly sources?: readonly string[];
}

// Tests mock these later.
const { existsSync, readFileSync } = fs;
const mapsOfFiles = new Map<string, PlacedMap | undefined>();

/** The place in the source, where that file exists. Undefined for the code of Node.js itself. */
export function frameOf(site: NodeJS.CallSite): SourceFrame | undefined {
  const name = site.getFileName() ?? '';
  const running = { file: pathOf(name), line: site.getLineNumber() ?? 0, column: site.getColumnNumber() ?? 1 };
  if (!isAbsolute(running.file) || running.line < 1) return undefined;
  const loaded =
    quietly(() => through({ map: findSourceMap(name), folder: dirname(running.file) }, running)) ??
    quietly(() => asPrinted(site)) ??
    running;
  const { file, line } = quietly(() => through(mapOfFile(loaded.file), loaded)) ?? loaded;
  return { function: site.getFunctionName() || undefined, file, line };
}

/** Jest, Vitest and ts-node keep their maps in memory, and apply them when a stack is printed. */
function asPrinted(site: NodeJS.CallSite): Position | undefined {
  const text = String(Error.prepareStackTrace?.(new Error(), [site]));
  const [, name = '', line, column] = /[( ]((?:file:\/\/)?\/.*):([1-9]\d*):(\d+)\)?$/.exec(text) ?? [];
  const file = pathOf(name);
  return existsSync(file) ? { file, line: Number(line), column: Number(column) } : undefined;
}

export function mapOfFile(file: string): PlacedMap | undefined {
  if (!mapsOfFiles.has(file))
    mapsOfFiles.set(
      file,
      quietly(() => mapNamedIn(file)),
    );
  return mapsOfFiles.get(file);
}

function mapNamedIn(file: string): PlacedMap | undefined {
  // A bundle may keep the comments of its parts, before its own.
  const [, url] = [...readFileSync(file, 'utf8').matchAll(/^\/\/# sourceMappingURL=(\S+)$/gm)].pop() ?? [];
  return url === undefined ? undefined : mapAt(url, file);
}

/** @param url as `file` names it */
export function mapAt(url: string, file: string): PlacedMap {
  const isInline = url.startsWith('data:');
  const path = isInline ? file : resolve(dirname(file), decodeURIComponent(url));
  const payload = JSON.parse(isInline ? String(Buffer.from(url.split(',')[1]!, 'base64')) : readFileSync(path, 'utf8'));
  const sections: { map: { sources: string[] } }[] = payload.sections ?? [{ map: payload }];
  let decoded: SourceMap | undefined;
  return {
    // Coverage needs only the sources of most maps.
    get map() {
      decoded ??= new SourceMap(payload);
      return decoded;
    },
    folder: resolve(dirname(path), payload.sourceRoot ?? ''),
    sources: sections.flatMap(({ map }) => map.sources),
  };
}

/** Only the existing files. */
export const sourcesOf = (placed: PlacedMap | undefined): readonly string[] =>
  placed?.sources?.flatMap((source) => quietly(() => fileOf(placed, source)) ?? []) ?? [];

/** The last entry up to this position. */
export const entryAt = (placed: PlacedMap | undefined, { line, column }: Position): Partial<SourceMapping> =>
  placed?.map?.findEntry(line - 1, column - 1) ?? {};

export function through(placed: PlacedMap | undefined, position: Position): Position | undefined {
  const { originalSource, originalLine = 0, originalColumn = 0 } = entryAt(placed, position);
  const file = placed && originalSource && fileOf(placed, originalSource);
  return file ? { file, line: originalLine + 1, column: originalColumn + 1 } : undefined;
}

function fileOf({ folder }: PlacedMap, source: string): string | undefined {
  // Webpack names its sources from the root of the project.
  const [, ofWebpack] = /^webpack:\/\/.*?\/(\.\.?\/.*)/.exec(source) ?? [];
  const file = ofWebpack === undefined ? resolve(folder, pathOf(source)) : resolve(ofWebpack);
  return existsSync(file) ? file : undefined;
}
