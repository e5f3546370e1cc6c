import fs from 'node:fs';
import { findSourceMap, SourceMap, type SourceMapping } from 'node:module';
import { dirname, isAbsolute, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { SourceFrame } from '../../failed-call.ts';
import { quietly } from './hooks.ts';

/** Both numbers count from 1. */
interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

interface PlacedMap {
  readonly map: SourceMap | undefined;
  /** Its sources are relative to this folder. */
  readonly folder: string;
}

// Tests mock these later.
const { existsSync, readFileSync } = fs;
const mapsOfFiles = new Map<string, PlacedMap | undefined>();

const pathOf = (name: string): string => (name.startsWith('file:') ? fileURLToPath(name) : name);

/** The place in the source, where that file exists. Undefined for the code of Node.js itself. */
export function frameOf(site: NodeJS.CallSite): SourceFrame | undefined {
  const name = site.getFileName() ?? '';
  const running = { file: pathOf(name), line: site.getLineNumber() ?? 0, column: site.getColumnNumber() ?? 1 };
  if (!isAbsolute(running.file) || running.line < 1) return undefined;
  const loaded =
    quietly(() => through({ map: findSourceMap(name), folder: dirname(running.file) }, running)) ??
    quietly(() => asPrinted(site)) ??
    running;
  if (!mapsOfFiles.has(loaded.file))
    mapsOfFiles.set(
      loaded.file,
      quietly(() => mapNamedIn(loaded.file)),
    );
  const { file, line } = quietly(() => through(mapsOfFiles.get(loaded.file), loaded)) ?? loaded;
  return { function: site.getFunctionName() || undefined, file, line };
}

/** Jest, Vitest and ts-node keep their maps in memory, and apply them when a stack is printed. */
function asPrinted(site: NodeJS.CallSite): Position | undefined {
  const text = String(Error.prepareStackTrace?.(new Error(), [site]));
  const [, name = '', line, column] = /[( ]((?:file:\/\/)?\/.*):([1-9]\d*):(\d+)\)?$/.exec(text) ?? [];
  const file = pathOf(name);
  return existsSync(file) ? { file, line: Number(line), column: Number(column) } : undefined;
}

function mapNamedIn(file: string): PlacedMap | undefined {
  const [, url] = /^\/\/# sourceMappingURL=(\S+)$/m.exec(readFileSync(file, 'utf8')) ?? [];
  if (url === undefined) return undefined;
  const isInline = url.startsWith('data:');
  const path = isInline ? file : resolve(dirname(file), decodeURIComponent(url));
  const payload = JSON.parse(String(isInline ? Buffer.from(url.split(',')[1]!, 'base64') : readFileSync(path)));
  return { map: new SourceMap(payload), folder: resolve(dirname(path), payload.sourceRoot ?? '') };
}

function through(placed: PlacedMap | undefined, { line, column }: Position): Position | undefined {
  const entry: Partial<SourceMapping> = placed?.map?.findEntry(line - 1, column - 1) ?? {};
  const { originalSource, originalLine = 0, originalColumn = 0 } = entry;
  if (placed === undefined || originalSource === undefined) return undefined;
  // Webpack names its sources from the root of the project.
  const [, ofWebpack] = /^webpack:\/\/.*?\/(\.\.?\/.*)/.exec(originalSource) ?? [];
  const file = ofWebpack === undefined ? resolve(placed.folder, pathOf(originalSource)) : resolve(ofWebpack);
  return existsSync(file) ? { file, line: originalLine + 1, column: originalColumn + 1 } : undefined;
}
