import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { Misuse } from '@qflow/core';
import { nameOf } from '../request/shard.ts';
import { shardFile } from '../results/earlier-run.ts';
import { namesIn } from '../results/read.ts';
import { shownPath } from '../results/run-directory.ts';
import type { Io } from '../terminal/io.ts';
import { type ShardFile, shardFileSchema } from './format.ts';
import { fromLog } from './log-lines.ts';

export interface FoundShard<Part = ShardFile['part']> extends Omit<ShardFile, 'part'> {
  readonly part: Part;
  /** For messages. */
  readonly source: string;
  /** Holds its histories and logs. Absent for a shard from a log. */
  readonly directory?: string;
}

const MAX_DEPTH = 3;
const refusal = (why: string) => new Misuse('merge', why);

/** At least one shard, all of one run and none twice, in their order. @throws Misuse */
export async function readShards(sources: readonly string[], io: Io): Promise<readonly FoundShard[]> {
  const shards: FoundShard[] = [];
  for (const source of sources) {
    const found = source === '-' ? inLog(await text(process.stdin), 'standard input', io) : inPath(source, io);
    // A shard that died has left nothing, which must not hide the verdicts of the others.
    if (found.length === 0 && sources.length > 1) io.error(`Warning: ${source} holds no shard\n`);
    shards.push(...found);
  }
  const [first] = shards.sort((one, other) => one.index - other.index);
  if (first === undefined) {
    throw refusal(
      `found no shard in ${sources.join(', ')}; name the --out directories of runs with --shard, or logs of runs with --print-shard`,
    );
  }
  for (const shard of shards) checkSameRun(first, shard);
  for (const shard of shards) {
    const twin = shards.find((other) => other !== shard && other.index === shard.index);
    if (twin) throw refusal(`${nameOf(shard)} is there twice, in ${shard.source} and ${twin.source}; leave one out`);
  }
  return shards;
}

function checkSameRun(one: FoundShard, other: FoundShard): void {
  const marksOf = ({ count, run, part }: FoundShard): Record<string, unknown> => ({
    'number of shards': count,
    ...run,
    kind: part.kind,
  });
  const [ours, theirs] = [marksOf(one), marksOf(other)];
  const key = Object.keys(ours).find((name) => !isDeepStrictEqual(ours[name], theirs[name]));
  if (key === undefined) return;
  const both = [one, other].map((shard) => `${nameOf(shard)} in ${shard.source}`).join(' and ');
  throw refusal(
    `${both} are of different runs: they differ in ${key}; give all shards the same build, files and flags`,
  );
}

function inPath(source: string, io: Io): readonly FoundShard[] {
  const path = resolve(io.workingDirectory, source);
  if (!existsSync(path)) return [];
  return (statSync(path).isDirectory() ? shardFilesIn(path, MAX_DEPTH) : [path]).flatMap((file) => {
    // The log of a job may have any bytes, so only the byte order mark is dropped.
    const content = new TextDecoder().decode(readFileSync(file));
    const shown = shownPath(file, io.workingDirectory);
    if (!file.endsWith('.json')) return inLog(content, shown, io);
    return { ...parsed(content, shown), ...(basename(file) === shardFile && { directory: dirname(file) }) };
  });
}

function shardFilesIn(folder: string, depth: number): readonly string[] {
  if (existsSync(join(folder, shardFile))) return [join(folder, shardFile)];
  return depth === 0 ? [] : namesIn(folder, 'folders').flatMap((name) => shardFilesIn(join(folder, name), depth - 1));
}

function inLog(log: string, source: string, io: Io): readonly FoundShard[] {
  const texts = fromLog(log);
  if (texts.includes(null))
    io.error(`Warning: ${source} holds a shard whose lines are incomplete or damaged; pass the whole log\n`);
  return texts.flatMap((content) => (content === null ? [] : parsed(content, source)));
}

function parsed(content: string, source: string): FoundShard {
  let json: unknown;
  try {
    json = JSON.parse(content);
  } catch {
    throw refusal(`${source} is no JSON, or is cut off; copy it again, or leave it out`);
  }
  const { data, error } = shardFileSchema.safeParse(json);
  if (data !== undefined) return { ...data, source };
  const [issue] = error.issues;
  throw refusal(`${source} is no ${shardFile} of this version: ${issue?.path.join('.')}: ${issue?.message}`);
}
