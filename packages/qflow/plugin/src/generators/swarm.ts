import type { FaultGenerator } from '@qflow/core';
import type { Random } from '@qflow/ports';

/** Hardly anything of it can be proved, so that the others go on asking the Byzantine node. */
export const garbling: FaultGenerator = (random) => ({
  kind: 'lie',
  garble: rounded(0.1 + 0.9 * random.unit()),
  withhold: rounded(random.unit() ** 4),
});

/** What may come in a swarm run. */
export const ofOne: readonly FaultGenerator[] = [
  () => ({ kind: 'crash' }),
  () => ({ kind: 'restart' }),
  () => ({ kind: 'restart' }),
  () => ({ kind: 'terminate' }),
  () => ({ kind: 'pause' }),
  () => ({ kind: 'slow', everyMs: 400 }),
  () => ({ kind: 'wipe' }),
  () => ({ kind: 'replace' }),
  () => ({ kind: 'replace', keepsDisk: true }),
  () => ({ kind: 'damage-log', how: 'tear' }),
  () => ({ kind: 'damage-log', how: 'flip' }),
  (random) => ({ kind: 'damage-log', how: 'flip', log: rounded(random.unit()) }),
  () => ({ kind: 'damage-blocks', amidOthers: true }),
  () => ({ kind: 'full-disk' }),
  () => ({ kind: 'slow-disk', syncMs: [50, 200] }),
  () => ({ kind: 'partition', shape: 'aside' }),
  (random) => ({ kind: 'partition', way: random.unit() < 0.5 ? 'from' : 'to' }),
  () => ({ kind: 'partition', shape: 'aside', flapping: { cutMs: 300, wholeMs: 200 } }),
  () => ({ kind: 'reset-links' }),
  () => ({ kind: 'latency', delayMs: 700, jitterMs: 300 }),
  // The links stay up, and hardly anything gets through.
  (random) => ({ kind: 'message-fault', what: 'loss', share: rounded(0.5 + random.unit() / 2) }),
  (random, messages) => ({ kind: 'message-fault', what: 'loss', ...drawKinds(random, messages) }),
  // Whoever leads has most to say.
  (random) => ({ kind: 'lie', nodes: 'leader', ...drawLies(random) }),
  garbling,
  // Nobody can prove these, so that it keeps its turns as a leader.
  (random) => ({ kind: 'lie', impersonate: rounded(0.05 + random.unit() / 4) }),
  (random) => ({ kind: 'false-results', share: rounded(random.unit()) }),
];
export const ofAll: readonly FaultGenerator[] = [
  // The power fails everywhere at once.
  () => ({ kind: 'crash' }),
  (random) => ({ kind: 'message-fault', what: 'loss', share: rounded(0.02 + random.unit() * 0.4) }),
  (random, messages) => ({ kind: 'message-fault', what: 'loss', ...drawKinds(random, messages) }),
  (random) => ({ kind: 'message-fault', what: 'duplication', share: rounded(random.unit()) }),
  (random) => ({ kind: 'message-fault', what: 'reordering', share: rounded(random.unit()), byMs: 150 }),
  (random) => ({ kind: 'latency', delayMs: random.between(10, 150), jitterMs: 50 }),
  // Longer than most systems' timeout for their leader: what one proposes comes when the others have given it up.
  (random) => ({ kind: 'latency', delayMs: random.between(200, 600), jitterMs: 200 }),
];

export const badLinks: FaultGenerator = (random) =>
  random.unit() < 0.8
    ? { kind: 'message-fault', what: 'loss', share: random.between(25, 65) / 100 }
    : { kind: 'latency', delayMs: random.between(100, 500), jitterMs: 50 };

/** It contradicts itself, and mostly does more. */
function drawLies(random: Random): Readonly<Record<string, number>> {
  const more = ['tamper', 'replay', 'reorder', 'withhold', 'spoil', 'impersonate'] as const;
  const told = more.filter(() => random.unit() < 0.3).map((what) => [what, rounded(random.unit() ** 2)] as const);
  return { equivocate: rounded(0.2 + 0.8 * random.unit()), ...Object.fromEntries(told) };
}

/** Messages of one or a few kinds: a system that is never without any of them may have no answer to that. */
function drawKinds(random: Random, messages: readonly number[]): { readonly only?: number[]; readonly share: number } {
  if (messages.length === 0) return { share: rounded(random.unit() * 0.4) };
  const wanted = random.unit() ** 2 / 2;
  const only = messages.filter(() => random.unit() < wanted);
  const chosen = only.length === 0 ? [messages[random.between(0, messages.length - 1)]!] : only;
  return { only: chosen, share: rounded(0.5 + random.unit() / 2) };
}

const rounded = (value: number): number => Number(value.toFixed(3));
