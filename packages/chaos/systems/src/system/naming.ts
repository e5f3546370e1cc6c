import { randomBytes } from 'node:crypto';
import type { Json } from '@qflow/checkers';
import type { Client, Outcome, PlannedOperation } from '@qflow/core';

/**
 * How keys and values are called in the system itself: with the id of the run, so that whatever was there before says
 * nothing, and whoever looks into the system later knows where they come from. Histories have the plain names.
 */
export interface Naming {
  key(plain: string): string;
  value(plain: string): string;
  /** What `value` made of it, made plain again; null for whatever is not of this run. */
  plain(value: string): string | null;
  /** The values of this run that stand in a text, each once, as the system knows them. */
  valuesIn(text: string): readonly string[];
}

/** For one cluster of a run: an attached system is there for each experiment of the run, and must not mix them up. */
export function namingFor(runId = 'run', mark = randomBytes(2).toString('hex')): Naming {
  const prefix = `${runId.replace(/[^A-Za-z0-9-]+/g, '-')}-${mark}`;
  const written = new RegExp(`${prefix}\\.[A-Za-z0-9.-]*`, 'g');
  /** The length of each value that was named, by the value without its padding of dots. */
  const lengths = new Map<string, number>();

  /** Drops punctuation that follows a known value, such as a full stop. An unknown value stays whole, for the checks to see. */
  function trimmed(found: string): string {
    if (found.includes(prefix, 1)) return found;
    for (const { 0: word, index } of [...found.matchAll(/[A-Za-z0-9]+/g)].reverse()) {
      const length = lengths.get(found.slice(0, index + word.length));
      if (length !== undefined) return found.slice(0, length);
    }
    return found;
  }

  return {
    key: (plain) => `${prefix}-${plain}`,
    value(plain) {
      const value = `${prefix}.${plain}`;
      lengths.set(`${prefix}.${plain.replace(/\.+$/, '')}`, value.length);
      return value;
    },
    plain: (value) => (value.startsWith(`${prefix}.`) ? value.slice(prefix.length + 1) : null),
    valuesIn: (text) => [...new Set([...text.matchAll(written)].map(([value]) => trimmed(value)))],
  };
}

/** Operations whose keys and values are plain text. Whatever else a client serves has a form that it alone knows. */
const ofText = ['read', 'write', 'cas', 'add'];

/** A client whose system knows keys and values by the names of this run. */
export function named(client: Client, naming: Naming): Client {
  return {
    async apply(operation, withinMs) {
      // The register that a lock guards is also read.
      if (operation.f === 'guarded-write') return client.apply(asNamed(operation, naming), withinMs);
      if (!ofText.includes(operation.f)) return client.apply(operation, withinMs);
      return plainOutcome(await client.apply(asNamed(operation, naming), withinMs), naming);
    },
    close: () => client.close(),
  };
}

function asNamed({ f, key, value }: PlannedOperation, naming: Naming): PlannedOperation {
  const rename = (one: Json): Json => (typeof one === 'string' ? naming.value(one) : one);
  return {
    f,
    ...(key === undefined ? {} : { key: naming.key(key) }),
    value: Array.isArray(value) ? value.map(rename) : rename(value),
  };
}

function plainOutcome(outcome: Outcome, naming: Naming): Outcome {
  if (outcome.type !== 'ok') return outcome;
  const { value } = outcome;
  // A set that was there before has elements of others; a register is nobody else's, and what is wrong in it counts.
  if (Array.isArray(value)) {
    return { ...outcome, value: value.flatMap((one) => (typeof one === 'string' ? (naming.plain(one) ?? []) : [one])) };
  }
  return typeof value === 'string' ? { ...outcome, value: naming.plain(value) ?? value } : outcome;
}
