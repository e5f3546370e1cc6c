import type { CheckResult, ExperimentResult } from '@qflow/core';
import { isPlainObject } from 'es-toolkit/predicate';
import { shown } from './wording.ts';

/** Something that the evidence shows to have happened. Times in milliseconds since the run's start. */
export interface Step {
  /** Who answered, or was asked. */
  readonly node: string;
  /** What happened, as a sentence without its subject. */
  readonly text: string;
  readonly fromMs: number;
  /** Null: it never ended. */
  readonly toMs: number | null;
  readonly outcome: 'ok' | 'fail' | 'info' | 'said';
  /** Undefined where a node said something by itself. */
  readonly operation?: ShownOperation;
}

export interface ShownOperation {
  readonly f: string;
  readonly key: string | undefined;
  readonly asked: unknown;
  readonly answer: unknown;
}

type Fields = Readonly<Record<string, unknown>>;
const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** The history's clock at the run's start. Simulated time begins with the run. */
const startOf = ({ startNs, fingerprint }: Pick<ExperimentResult, 'startNs' | 'fingerprint'>): number | undefined =>
  startNs ?? (fingerprint === null ? undefined : 0);

/** The operations and sayings among the evidence of a check, in the order in which they began. None where nobody knows when. */
export function stepsIn(
  { evidence }: Pick<CheckResult, 'evidence'>,
  detail: Pick<ExperimentResult, 'startNs' | 'fingerprint'>,
): readonly Step[] {
  const startNs = startOf(detail);
  if (startNs === undefined) return [];
  const steps: Step[] = [];
  const open = new Map<unknown, Fields>();

  for (const line of evidence) {
    if (!isPlainObject(line) || typeof line.time !== 'number' || line.process === 'nemesis') continue;
    const atMs = (line.time - startNs) / 1e6;
    if (line.type === 'event') steps.push(saidBy(line, atMs));
    else if (line.type === 'invoke') open.set(line.process, line);
    else if (typeof line.f === 'string') {
      const invoked = open.get(line.process) ?? line;
      open.delete(line.process);
      steps.push(operationOf(invoked, line, (Number(invoked.time) - startNs) / 1e6, atMs));
    }
  }
  for (const invoked of open.values()) {
    steps.push(operationOf(invoked, undefined, (Number(invoked.time) - startNs) / 1e6, null));
  }
  return steps.sort((one, other) => one.fromMs - other.fromMs);
}

function saidBy({ node, event, value }: Fields, atMs: number): Step {
  const reason = isPlainObject(value) ? textOf(value.reason) : undefined;
  const what = reason ?? (value === null || value === undefined ? '' : shown(value));
  const text = `said "${event}"${what === '' ? '' : `: ${what}`}`;
  return { node: String(node), text, fromMs: atMs, toMs: atMs, outcome: 'said' };
}

function operationOf(invoked: Fields, ended: Fields | undefined, fromMs: number, toMs: number | null): Step {
  const outcome = ended?.type === 'ok' || ended?.type === 'fail' ? ended.type : 'info';
  const operation = {
    f: String(invoked.f),
    key: textOf(invoked.key),
    asked: invoked === ended ? null : invoked.value,
    answer: outcome === 'ok' ? ended?.value : undefined,
  };
  const node = textOf(ended?.node) ?? textOf(invoked.node) ?? `client ${invoked.process}`;
  return { node, text: inWords(operation, outcome, textOf(ended?.error)), fromMs, toMs, outcome, operation };
}

function inWords({ f, key, asked, answer }: ShownOperation, outcome: Step['outcome'], error?: string): string {
  const where = key === undefined ? '' : ` ${key}`;
  const what = asked === null || asked === undefined ? '' : ` ${shown(asked)}`;
  if (outcome === 'info') return `was asked to ${f}${where}${what}, with an unknown outcome`;
  if (outcome === 'fail') return `refused to ${f}${where}${what}${error === undefined ? '' : `: ${error}`}`;
  if (f === 'read') return `answered ${shown(answer)} for${where === '' ? ' a read' : where}`;
  if (f === 'write') return `confirmed ${shown(asked ?? answer)}${where === '' ? '' : ` for${where}`}`;
  const told =
    answer === undefined || answer === null || shown(answer) === shown(asked) ? '' : `, with ${shown(answer)}`;
  return `confirmed ${f}${where}${what}${told}`;
}
