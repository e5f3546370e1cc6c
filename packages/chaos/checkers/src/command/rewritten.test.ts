import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { encodeEvent } from '../history/encode.ts';
import { HISTORIES } from '../testing/every-model.ts';
import { randomOf } from '../testing/random.ts';
import { rewritten } from '../testing/rewritten.ts';
import type { Verdict } from '../verdict.ts';
import { checkerNames, checkerOf } from './checkers.ts';
import { judge } from './judge.ts';
import { readPieces } from './read.ts';

const SEEDS = seedCount(500, 10_000);

const OPTIONS = {
  level: 'strict-serializable',
  nullRead: 'absent',
  refusedCas: 'nothing',
  budget: { steps: 5e6 },
} as const;

/** What the command says of a file of these bytes. */
async function verdictOf(model: string, bytes: Uint8Array): Promise<Verdict> {
  const pieces = async function* () {
    yield Buffer.from(bytes);
  };
  const history = await readPieces(pieces(), () => {});
  return judge(history, model, {}, (judged) => checkerOf(model, OPTIONS, judged)).verdict;
}

const plainly = (text: string): Uint8Array => Buffer.from(text);
const ENCODINGS: readonly ((text: string) => Uint8Array)[] = [
  ...new Array<typeof plainly>(8).fill(plainly),
  (text) => Buffer.from(`\ufeff${text}`),
  (text) => gzipSync(text),
];

test.each(['{"process":0,"type":"invoke","f":"read"}\n', '{:process 0, :type :invoke, :f :read}\n'])(
  'a history in UTF-16 is refused: %s',
  async (text) => {
    const pieces = async function* () {
      yield Buffer.from(`\ufeff${text}`, 'utf16le');
    };

    await expect(readPieces(pieces(), () => {})).rejects.toThrow('not UTF-8 text; save it as UTF-8');
  },
);

test(
  'a history means the same however it was recorded',
  async () => {
    const models = checkerNames();
    const counts = new Map<string, number>();
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const random = randomOf(seed);
      const model = models[seed % models.length]!;
      const history = HISTORIES[model]!(random, random.chance(0.6));
      const plain = await verdictOf(model, Buffer.from(history.events.map(encodeEvent).join('')));
      for (let time = 0; time < 2; time += 1) {
        const { how, text } = rewritten(history, model, random);
        const encoded = ENCODINGS[random.below(ENCODINGS.length)]!(text);
        const told = await verdictOf(model, encoded).catch((problem: unknown) => ({ verdict: String(problem) }));
        if (told.verdict !== plain.verdict) expect({ seed, model, how, text, verdict: told }).toEqual(plain);
      }
      const kind = `${model} ${plain.verdict}`;
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
    }
    // Where one verdict is all there is, it cannot change.
    for (const model of models) {
      expect(counts.get(`${model} pass`), model).toBeGreaterThan(SEEDS / models.length / 10);
      expect(counts.get(`${model} fail`), model).toBeGreaterThan(SEEDS / models.length / 10);
    }
  },
  60_000 + SEEDS * 100,
);
