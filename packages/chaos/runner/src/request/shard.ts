import { createHash } from 'node:crypto';
import { Misuse } from '@qflow/core';
import { readText } from '@qflow/host';
import type { Io } from '../terminal/io.ts';
import type { RunFlags } from '../terminal/run-flags.ts';

/** Part `index` of `count`, from 1. */
export interface ShardNumber {
  readonly index: number;
  readonly count: number;
}

export interface Shard extends ShardNumber {
  readonly isPrinted: boolean;
  /** Stands for the files that the flags name, in which shards of one run do not differ. */
  readonly filesDigest: string;
}

export const MAX_SHARDS = 1_000;

export const nameOf = ({ index, count }: ShardNumber): string => `shard ${index}/${count}`;

/** The shard that the flags ask for, if any. @throws Misuse */
export function shardOf(
  flags: RunFlags,
  seedInFile: number | undefined,
  { environment, workingDirectory }: Pick<Io, 'environment' | 'workingDirectory'>,
): Shard | undefined {
  const text = flags.shard;
  if (text === undefined) {
    if (flags.printShard)
      throw new Misuse('--print-shard', '--print-shard needs a shard; add --shard, such as --shard 3/8');
    return undefined;
  }
  const refuse = (why: string) => new Misuse('--shard', `--shard is "${text}"; ${why}`);
  const [, first, second] = /^(\d+|index)\/(\d+)$/.exec(text) ?? [];
  const count = Number(second);
  const ofJob = environment.JOB_COMPLETION_INDEX ?? '';
  if (first === 'index' && !(/^\d+$/.test(ofJob) && Number(ofJob) < count)) {
    throw refuse(`that needs JOB_COMPLETION_INDEX below ${count}, as an Indexed Job sets it, and not "${ofJob}"`);
  }
  const index = first === 'index' ? Number(ofJob) + 1 : Number(first);
  if (!(index >= 1 && index <= count && count <= MAX_SHARDS)) {
    throw refuse(`allowed is I/N with I from 1 to N and N up to ${MAX_SHARDS}, such as 3/8`);
  }
  if (count > 1 && (flags.seed ?? flags.seeds ?? seedInFile) === undefined) {
    throw refuse('all shards of a run need the same seed, so add --seed, such as the number of the CI run');
  }
  const texts = [flags.config, flags.runConfiguration].map(
    (file) => file && readText(file, workingDirectory).replaceAll('\r', ''),
  );
  const filesDigest = createHash('sha256').update(texts.join('\0')).digest('hex').slice(0, 8);
  return { index, count, isPrinted: flags.printShard === true, filesDigest };
}

/** Items are dealt in turn, so that each shard gets some of every suite. */
export const dealt = <Item>(items: readonly Item[], shard: ShardNumber | undefined): readonly Item[] =>
  shard === undefined ? items : items.filter((_, place) => place % shard.count === shard.index - 1);

/** @throws Misuse where some shard would have nothing to run */
export function checkEnough(total: number, things: string, shard: ShardNumber | undefined): void {
  if (shard === undefined || total >= shard.count) return;
  throw new Misuse(
    '--shard',
    `--shard asks for more shards (${shard.count}) than there are ${things} (${total}); use fewer`,
  );
}
