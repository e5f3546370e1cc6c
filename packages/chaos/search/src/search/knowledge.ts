import { createHash } from 'node:crypto';
import { diskOperations, type ExperimentResult, type FaultRecord } from '@qflow/core';
import * as z from 'zod';
import { Bandit } from './bandit.ts';
import type { Signal } from './observer.ts';
import { describeVictims, type Step } from './scenario.ts';

const format = 'qflow-chaos-search';
const count = z.number().nonnegative();

export const knowledgeSchema = z.strictObject({
  format: z.literal(format),
  version: z.literal(1),
  runs: count,
  lines: z.array(z.tuple([z.string().min(1).max(200), z.array(z.string())])),
  diskCalls: z.array(z.enum(diskOperations)),
  arms: z.array(z.tuple([z.string(), z.tuple([count, count]).readonly()])),
  seen: z.array(z.tuple([z.string(), count])),
});
type Stored = z.infer<typeof knowledgeSchema>;

const MOST_SIGNALS = 50_000;
const MOST_LINES = 200;
const MOST_EFFECTS = 12;
/** Lines of a node's start may be dated this much after it is ready. No fault can wait for those. */
const DATING_MS = 150;
/** The effects of the last fault are observed for so long after its removal. */
const AFTERMATH_MS = 1_000;
const NO_FAULT = '';
/** A line that has followed so many kinds of faults comes by itself. */
const SPONTANEOUS_FROM = 3;

/** The arms that a step plays: its fault, with its victim, length and moment, and the fault that it follows. */
export function armsOf(step: Step, previous: Step | undefined): readonly string[] {
  const { kind, on } = step.fault;
  const timing = step.overlaps ? 'overlap' : step.quiet ? 'quiet' : `gap ${step.gapMs}`;
  const moment = step.log !== undefined ? `log ${step.log}` : on === undefined ? timing : `disk ${on}`;
  const before = previous?.fault.kind ?? 'start';
  return [
    kind,
    `${kind} on ${describeVictims(step.nodes)}`,
    `${kind} for ${step.forMs}`,
    moment,
    `${kind} at ${moment}`,
    `${kind} after ${before}`,
  ];
}

/** Everything that a search has learnt about one system. */
export class Knowledge {
  readonly bandit: Bandit;
  readonly diskCalls: Set<Stored['diskCalls'][number]>;
  runs: number;
  /** Log templates that came while no fault was in force, with the kinds of faults that they followed. */
  readonly #lines: Map<string, string[]>;
  /** By digest: after how many faults each signal came. */
  readonly #seen: Map<string, number>;

  constructor(stored?: Stored) {
    this.bandit = new Bandit(stored?.arms);
    this.diskCalls = new Set(stored?.diskCalls);
    this.runs = stored?.runs ?? 0;
    this.#lines = new Map(stored?.lines);
    this.#seen = new Map(stored?.seen);
  }

  get signals(): number {
    return this.#seen.size;
  }

  /** The templates that a fault may wait for after one of this kind. */
  linesAfter(kind = NO_FAULT): readonly string[] {
    return [...this.#lines]
      .filter(([, after]) => after.includes(kind) || after.includes(NO_FAULT) || after.length >= SPONTANEOUS_FROM)
      .map(([template]) => template);
  }

  /**
   * Rewards each step for the signals from its injection until the next one. Half is for their rarity, which soon wears off.
   * Half is for effects in a new context: at another log line, or after other effects. A fault without effects earns none of that.
   */
  learn(
    steps: readonly Step[],
    { faults, phases, startNs = 0 }: Pick<ExperimentResult, 'faults' | 'phases' | 'startNs'>,
    signals: readonly Signal[],
  ): void {
    const between = (fromMs: number, toMs: number) =>
      signals.filter(({ timeNs }) => timeNs >= startNs + fromMs * 1e6 && timeNs < startNs + toMs * 1e6);
    const injectionAfter = (index: number): number | undefined =>
      faults.slice(index + 1).find(({ injectedAtMs }) => injectedAtMs !== null)?.injectedAtMs ?? undefined;
    const baselineMs = phases.find(({ phase }) => phase === 'baseline')?.startedAtMs;
    if (baselineMs === undefined) return;
    this.runs += 1;
    const undisturbed = between(baselineMs + DATING_MS, injectionAfter(-1) ?? Infinity);
    this.#count(undisturbed.map(nameOf));
    const background = new Set([
      ...undisturbed.map(nameOf),
      ...this.linesAfter().map((text) => nameOf({ kind: 'log', text })),
    ]);
    let earlier: readonly string[] = [];
    this.#noteMoments(undisturbed, NO_FAULT);

    for (const [index, fault] of faults.entries()) {
      const { injectedAtMs, healedAtMs } = fault;
      if (injectedAtMs === null || healedAtMs === null) continue;
      const nextMs = injectionAfter(index);
      const window = between(injectedAtMs, nextMs ?? healedAtMs + AFTERMATH_MS);
      const rarity = this.#count(window.map(nameOf));
      const step = steps[index];
      if (step === undefined) continue;
      this.#noteMoments(between(healedAtMs + DATING_MS, nextMs ?? Infinity), step.fault.kind);
      const names = window.filter(({ kind }) => kind !== 'log-order' && kind !== 'disk').map(nameOf);
      const effects = [...new Set(names)].filter((name) => !background.has(name)).slice(0, MOST_EFFECTS);
      const contexts = step.log === undefined ? earlier : [step.log];
      earlier = effects;
      const isValid = isAsPlanned(step, fault);
      const pairs = isValid ? contexts.flatMap((context) => effects.map((effect) => `${context}\n${effect}`)) : [];
      const reward = (saturated(rarity) + saturated(this.#count(pairs))) / 2;
      this.bandit.reward(armsOf(step, steps[index - 1]), isValid ? reward : 0);
    }
  }

  /** Returns their rarity: a new signal adds 1, its second occurrence a quarter, its third a ninth. */
  #count(signals: readonly string[]): number {
    let rarity = 0;
    for (const signal of new Set(signals)) {
      const digest = createHash('sha256').update(signal).digest('base64url').slice(0, 11);
      const times = (this.#seen.get(digest) ?? 0) + 1;
      if (times === 1 && this.#seen.size >= MOST_SIGNALS) continue;
      this.#seen.set(digest, times);
      rarity += 1 / times ** 2;
    }
    return rarity;
  }

  #noteMoments(signals: readonly Signal[], after: string): void {
    for (const { kind, text } of signals) {
      const call = kind === 'disk' ? diskOperations.find((operation) => text.startsWith(operation)) : undefined;
      if (call !== undefined) this.diskCalls.add(call);
      if (kind === 'log' && (this.#lines.has(text) || this.#lines.size < MOST_LINES))
        this.#lines.set(text, [...new Set([...(this.#lines.get(text) ?? []), after])]);
    }
  }

  toJSON(): Stored {
    const lists = { lines: [...this.#lines], diskCalls: [...this.diskCalls], arms: [...this.bandit.arms] };
    return { format, version: 1, runs: this.runs, ...lists, seen: [...this.#seen] };
  }
}

const nameOf = ({ kind, text }: Pick<Signal, 'kind' | 'text'>): string => `${kind} ${text}`;

const saturated = (rarity: number): number => 1 - Math.exp(-rarity);

const isAsPlanned = ({ log }: Step, { proof, effective }: FaultRecord): boolean =>
  proof.proved && (log === undefined || 'loggedBy' in Object(effective));
