import { named } from '../../evidence/named.ts';
import type { Json } from '../../history/history.ts';
import type { Operation } from '../../history/operations.ts';
import { keyOf, type ValueKey } from '../../history/value-key.ts';
import type { Call, Decision } from '../models/model.ts';
import { type Block, inSomeOrder } from './blocks.ts';
import { inThisOrder, violation } from './chain.ts';

/** One value of the register. */
interface Version {
  readonly value: Json;
  /** The initial value has none. */
  readonly writer?: Operation;
  /** The value that its compare-and-set expected. */
  readonly expected?: Json;
  readonly reads: Operation[];
  /** The versions that surely replaced it by compare-and-set. */
  readonly successors: Version[];
}

type Versions = ReadonlyMap<ValueKey, Version>;

/** The search explains a violation in a longer chain with fewer operations. */
const MOST_EVIDENCE = 200;

/**
 * Decides a register with compare-and-set whose written values are all different, in O(n log n), or returns undefined.
 * A write, the compare-and-sets that build on it and their reads form a chain. Its order is known, and no other write
 * can come in between. Gibbons and Korach, "Testing Shared Memories" (1997).
 */
export function casChains(
  operations: readonly Operation[],
  calls: readonly Call[],
  initial: Json,
): Decision | undefined {
  const versions = versionsOf(operations, calls, initial);
  if (versions === undefined) return undefined;

  for (const [at, { f, result }] of calls.entries()) {
    if (f !== 'read' || result === undefined) continue;
    const version = versions.get(keyOf(result));
    if (version === undefined)
      return violation(`a read returned ${show(result)}, which nobody wrote`, [operations[at]!]);
    version.reads.push(operations[at]!);
  }

  const decision = decide(versions);
  if (decision.linearizable) return decision;
  const evidence = decision.operations.toSorted((one, other) => one.invokedAt - other.invokedAt);
  return evidence.length > MOST_EVIDENCE ? undefined : violation(decision.reason, evidence);
}

/** Undefined if a value is written twice, or a refusal has to be explained. */
function versionsOf(operations: readonly Operation[], calls: readonly Call[], initial: Json): Versions | undefined {
  const versions = new Map<ValueKey, Version>([[keyOf(initial), { value: initial, reads: [], successors: [] }]]);
  for (const [at, { f, value, result }] of calls.entries()) {
    if (f === 'read') continue;
    let change: Pick<Version, 'value' | 'expected'> = { value };
    if (f === 'cas') {
      if (result === false || !Array.isArray(value)) return undefined;
      change = { expected: value[0] ?? null, value: value[1] ?? null };
    }
    const key = keyOf(change.value);
    if (versions.has(key)) return undefined;
    versions.set(key, { ...change, writer: operations[at]!, reads: [], successors: [] });
  }
  return versions;
}

function decide(versions: Versions): Decision {
  // A write with an unknown outcome happened only if its value was read, or replaced by one that happened.
  const happened = new Set(
    [...versions.values()].filter(({ writer, reads }) => reads.length > 0 || Number.isFinite(writer?.completedAt)),
  );
  for (const version of happened) {
    const replaced = version.expected === undefined ? undefined : versions.get(keyOf(version.expected));
    if (replaced === undefined) continue;
    replaced.successors.push(version);
    happened.add(replaced);
  }

  const chains = [...happened].filter(({ expected }) => expected === undefined).map(chainFrom);
  const chained = new Set(chains.flat());
  const unchained = [...happened].filter((version) => !chained.has(version));
  if (unchained.length > 0) {
    const orphan = unchained.find(({ expected }) => !versions.has(keyOf(expected!)));
    return orphan === undefined
      ? violation('compare-and-sets replaced the values of each other in a cycle', operationsOf(unchained))
      : violation(
          `a compare-and-set found ${show(orphan.expected!)}, which nobody wrote`,
          operationsOf(chainFrom(orphan)),
        );
  }

  for (const chain of chains) {
    const fork = chain.find(({ successors }) => successors.length > 1);
    if (fork !== undefined) {
      const [one, other] = fork.successors.map(({ writer }) => named(writer!));
      return violation(
        `two compare-and-sets both replaced ${show(fork.value)}: ${one} and ${other}`,
        operationsOf(chain),
      );
    }
    const order = inThisOrder(groupsOf(chain));
    if (!order.linearizable) return violation(order.reason, operationsOf(chain));
  }
  return inSomeOrder(chains.map(blockOf), ({ operations }) => operations);
}

function chainFrom(first: Version): readonly Version[] {
  const chain = [first];
  for (const { successors } of chain) for (const successor of successors) chain.push(successor);
  return chain;
}

const groupsOf = (chain: readonly Version[]): readonly (readonly Operation[])[] =>
  chain.flatMap(({ writer, reads }) => (writer === undefined ? [reads] : [[writer], reads]));

const operationsOf = (chain: readonly Version[]): readonly Operation[] => groupsOf(chain).flat();

function blockOf(chain: readonly Version[]): Block & { readonly operations: readonly Operation[] } {
  const first = chain[0]!;
  const operations = operationsOf(chain);
  // The initial value was written before time.
  const writtenAt = first.writer?.completedAt ?? -1;
  return {
    name: first.value,
    firstEnd: operations.reduce((least, { completedAt }) => Math.min(least, completedAt), writtenAt),
    lastBegin: operations.reduce((most, { invokedAt }) => Math.max(most, invokedAt), -1),
    operations,
  };
}

const show = (value: Json): string => JSON.stringify(value);
