import { readdirSync, readFileSync } from 'node:fs';
import type { SourceMapPayload } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { addLines, type Lines, type ScriptCoverage } from './lines.ts';

interface Written {
  readonly result: readonly ScriptCoverage[];
  readonly 'source-map-cache'?: Readonly<Record<string, { readonly data: SourceMapPayload | null }>>;
}

/** What all processes that left their coverage in a directory ran of the scripts that are asked for. */
export function readCoverage(directory: string, isWanted: (path: string) => boolean): Lines {
  const lines: Lines = new Map();
  for (const name of readdirSync(directory)) {
    const { result, 'source-map-cache': maps = {} } = JSON.parse(
      readFileSync(join(directory, name), 'utf8'),
    ) as Written;
    for (const script of result) {
      if (!script.url.startsWith('file:') || !isWanted(fileURLToPath(script.url))) continue;
      const text = readFileSync(fileURLToPath(script.url), 'utf8');
      addLines(lines, script, text, maps[script.url]?.data ?? null);
    }
  }
  return lines;
}
