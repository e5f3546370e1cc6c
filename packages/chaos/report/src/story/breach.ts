import type { CheckResult, ExperimentResult } from '@qflow/core';
import { duration } from '../quantities.ts';
import { harmDone } from './harm.ts';
import { type Step, stepsIn } from './steps.ts';
import { readable, shown } from './wording.ts';

/** What one failed check found, told for people. */
export interface Breach {
  readonly check: CheckResult;
  readonly sentence: string;
  /** The few moments that prove it; none where the evidence has no such lines. */
  readonly steps: readonly Step[];
  /** When it could be seen, in milliseconds since the run's start; null where the evidence does not say. */
  readonly atMs: number | null;
}

/** Everything that broke in an experiment, what showed first at the front. */
export function breachesOf(detail: ExperimentResult): readonly Breach[] {
  return detail.checks
    .filter(({ verdict }) => verdict === 'fail')
    .map((check): Breach => {
      const steps = stepsIn(check, detail);
      const ends = steps.map(({ fromMs, toMs }) => toMs ?? fromMs);
      const atMs = ends.length === 0 ? null : Math.max(...ends);
      const sentence = (isUnexplained(check) && contradiction(steps)) || sentenceOf(check, detail);
      return { check, sentence, steps, atMs };
    })
    .sort((one, other) => (one.atMs ?? Number.MAX_VALUE) - (other.atMs ?? Number.MAX_VALUE));
}

/** The reason of a check, where some parts that its evidence names are worded anew. */
function sentenceOf({ reason, evidence }: CheckResult, { faults }: ExperimentResult): string {
  if (reason === undefined) return 'it does not hold, and no reason was given';
  let sentence = reason;
  for (const { f, phase, value, madeProgress, summary } of evidence.map(Object)) {
    // What became of the system afterwards is told by itself.
    if (madeProgress === false) sentence = sentence.replace(`; the system ${summary}`, '');
    if (phase !== 'proved' && phase !== 'healed') continue;
    const wording = faults.find(({ fault }) => fault === f)?.wording;
    const nodes = Array.isArray(value?.nodes) ? value.nodes.map(String) : [];
    const harm = harmDone({ wording, nodes, description: f });
    const moment = phase === 'proved' ? `after ${harm}` : `after it was healed that ${harm}`;
    sentence = sentence.replace(`after "${f}" ${phase}`, () => moment);
  }
  return readable(sentence);
}

/** The checker has blamed no single read. It would have put that read first, ahead of the order of the history. */
function isUnexplained({ name, evidence }: CheckResult): boolean {
  const indices = evidence.flatMap((line): number | [] => Object(line).index ?? []);
  return name === 'linearizable' && indices.every((index) => index >= (indices[0] ?? 0));
}

/** An answer that another one rules out, which was given before anybody had asked for it. */
function contradiction(steps: readonly Step[]): string | undefined {
  const answers = steps.filter(({ outcome, toMs }) => outcome === 'ok' && toMs !== null);
  const late = answers.findLast(({ operation }) => operation?.f === 'read');
  if (late?.operation === undefined) return undefined;
  const { key, answer } = late.operation;
  const earlier = answers
    .filter(({ operation, toMs }) => operation?.key === key && toMs! <= late.fromMs)
    .sort((one, other) => one.toMs! - other.toMs!);
  const newer = earlier.findLast((step) => heldBy(step) !== undefined && shown(heldBy(step)) !== shown(answer));
  if (newer === undefined) return undefined;

  const isOld = earlier.some((step) => step.toMs! <= newer.fromMs && shown(heldBy(step)) === shown(answer));
  const told = newer.operation?.f === 'read' ? 'answered' : 'confirmed';
  const where = key === undefined ? '' : ` for ${key}`;
  return `${late.node} answered ${isOld ? 'the older ' : ''}${shown(answer)}${where} ${duration(late.toMs! - newer.toMs!)} after ${newer.node} had ${told} ${shown(heldBy(newer))}`;
}

/** What a register held by this operation, or undefined where it does not say. */
function heldBy({ operation }: Step): unknown {
  if (operation?.f === 'read') return operation.answer;
  if (operation?.f === 'write') return operation.asked ?? operation.answer;
  return operation?.f === 'cas' && Array.isArray(operation.asked) ? operation.asked[1] : undefined;
}
