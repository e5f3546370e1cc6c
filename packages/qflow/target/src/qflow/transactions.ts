import { MISMATCH, type Outcome, type PlannedOperation } from '@qflow/core';
import type { AnswerProof, Operation, RegisterChange, RegisterContent, Result } from '@qflow/engine';
import type { Json } from '@qflow/ports';
import { NoSuchOperation } from './operations.ts';

/** What a result is to whoever asked. */
export type Conclude = (result: Result, node: string, proof: AnswerProof) => Outcome;

/** Has one operation done, by whichever node answers. */
export type Ask = (operation: Operation, withinMs: number, conclude: Conclude) => Promise<Outcome>;

/** A workload's transaction: what it reads, and what it makes of that. */
export interface Plan {
  readonly keys: readonly string[];
  /** Null when what was read does not allow it. */
  decide(found: (key: string) => string | null): Decision | null;
}

interface Decision {
  readonly changes: readonly RegisterChange[];
  /** What the client is told once that is done. */
  readonly value: Json;
}

/** How a transaction of the workload `transactions` is carried out; null for any other operation. @throws NoSuchOperation */
export function planOf({ f, key, value }: PlannedOperation): Plan | null {
  if (f === 'txn') {
    return planOfSteps(value);
  }
  if (f === 'transfer') {
    return planOfTransfer(value);
  }
  return f === 'read' && key === undefined && value !== null ? planOfBalances(value) : null;
}

/** Reads everything at one moment, then changes it on the condition that it is still so. Each may take half of the time. */
export async function carryOut({ keys, decide }: Plan, ask: Ask, withinMs: number): Promise<Outcome> {
  const found = new Map<string, RegisterContent>();
  let read: Outcome = { type: 'ok', value: null };
  if (keys.length > 0) {
    read = await ask({ kind: 'read-together', keys }, withinMs / 2, (result, node) => {
      if (result.kind !== 'values' || result.registers.length !== keys.length) {
        return { type: 'fail', error: result.kind, node };
      }
      result.registers.forEach((one, place) => {
        found.set(keys[place]!, one);
      });
      return { type: 'ok', value: null, node };
    });
  }
  if (read.type !== 'ok') {
    // Whatever became of the read, nothing was changed.
    return { ...read, type: 'fail' };
  }
  const decision = decide((key) => found.get(key)?.value ?? null);
  if (decision === null) {
    return { ...read, type: 'fail', error: MISMATCH };
  }
  const { changes, value } = decision;
  if (changes.length === 0) {
    return { ...read, value };
  }
  const reads = [...found].map(([key, { version }]) => ({ key, version }));
  return ask({ kind: 'transaction', reads, changes }, withinMs / 2, (result, node) =>
    result.kind === 'committed'
      ? { type: 'ok', value, node }
      : { type: 'fail', error: result.kind === 'conflict' || result.kind === 'refused' ? MISMATCH : result.kind, node },
  );
}

type Step = readonly [f: string, list: string, element: Json];

/** A list is a register with its elements one after the other, each followed by a space. */
function planOfSteps(value: Json): Plan {
  const steps = value as unknown as readonly Step[];
  return {
    keys: [...new Set(steps.flatMap(([f, list]) => (f === 'r' ? [list] : [])))],
    decide(found) {
      const changes: RegisterChange[] = [];
      const done = steps.map(([f, list, element]): Json => {
        if (f === 'append') {
          changes.push({ kind: 'append', key: list, value: `${element} ` });
          return [f, list, element];
        }
        if (f !== 'r') {
          throw new NoSuchOperation(`"${f}" is no step of a transaction: there are r, append`);
        }
        const own = changes.filter(({ key }) => key === list).map((change) => change.value);
        return [f, list, elementsOf([found(list), ...own].join(''))];
      });
      return { changes, value: done };
    },
  };
}

const elementsOf = (text: string): readonly string[] => text.split(' ').slice(0, -1);

function planOfTransfer(value: Json): Plan {
  const { from, to, amount, opening } = value as {
    readonly from: string;
    readonly to: string;
    readonly amount: number;
    readonly opening: number;
  };
  return {
    keys: [from, to],
    decide(found) {
      const left = balanceOf(found(from), opening) - amount;
      const held = balanceOf(found(to), opening) + amount;
      const changes: readonly RegisterChange[] = [
        { kind: 'write', key: from, value: String(left) },
        { kind: 'write', key: to, value: String(held) },
      ];
      return left < 0 ? null : { changes, value };
    },
  };
}

function planOfBalances(value: Json): Plan {
  const openings = Object.entries(value as Readonly<Record<string, number>>);
  return {
    keys: openings.map(([account]) => account),
    decide: (found) => ({
      changes: [],
      value: Object.fromEntries(openings.map(([account, opening]) => [account, balanceOf(found(account), opening)])),
    }),
  };
}

const balanceOf = (text: string | null, opening: number): number => (text === null ? opening : Number(text));
