import { isUtf8 } from 'node:buffer';
import type { Command } from './client.ts';

export interface Row {
  /** Tells the rows of one key apart. */
  readonly part: string;
  readonly fields: object;
  readonly isMember?: true;
}

interface Type {
  read(key: string): Command;
  rowsOf(reply: never): readonly Row[];
}

/** Bytes that are no UTF-8 become hex, so that no two values look the same. */
export function textOf(latin1: string): string {
  if (!/[\x80-\xff]/.test(latin1)) return latin1;
  const bytes = Buffer.from(latin1, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : `\\x${bytes.toString('hex')}`;
}

export const pairsOf = <Item>(list: readonly Item[]) =>
  list.flatMap((item, at) => (at % 2 ? [] : [[item, list[at + 1]!] as const]));
const named = (list: readonly unknown[]) => Object.fromEntries(pairsOf(list));

/** A read of a HyperLogLog stores the count in its header. */
const whole = (value: string): Row[] => [
  { part: '', fields: { value: textOf(value.replace(/^(HYLL.\0{3}).{8}/s, '$1')) } },
];

function members(all: readonly string[]): Row[] {
  const copies = new Map<string, number>();
  return all.map(textOf).map((member) => {
    copies.set(member, (copies.get(member) ?? 0) + 1);
    return { part: `${copies.get(member)} ${member}`, fields: { member }, isMember: true };
  });
}

/** An entry has a second row for each group that has received it, until that group acknowledges it. */
function stream(info: readonly unknown[]): Row[] {
  const { entries, groups }: { entries: [string, string[]][]; groups: unknown[][] } = named(info);
  return [
    ...entries.map(([id, entry]) => ({ part: id, fields: { entry: named(entry.map(textOf)) } })),
    ...groups
      .map(named)
      .flatMap(({ name, pending }) =>
        pending.map(([id]: [string]) => ({ part: `${id} ${name}`, fields: { member: id }, isMember: true })),
      ),
  ];
}

const types: Partial<Record<string, Type>> = {
  string: { read: (key) => ['GET', key], rowsOf: whole },
  list: { read: (key) => ['LRANGE', key, '0', '-1'], rowsOf: members },
  set: { read: (key) => ['SMEMBERS', key], rowsOf: members },
  hash: {
    read: (key) => ['HGETALL', key],
    // Every row has a column "key" already.
    rowsOf: (all: string[]) =>
      pairsOf(all.map(textOf)).map(([part, value]) => ({
        part,
        fields: { [part === 'key' ? 'field key' : part]: value },
      })),
  },
  zset: {
    read: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
    rowsOf: (all: string[]) =>
      pairsOf(all.map(textOf)).map(([member, score]) => ({ part: member, fields: { member, score }, isMember: true })),
  },
  stream: { read: (key) => ['XINFO', 'STREAM', key, 'FULL', 'COUNT', '0'], rowsOf: stream },
  'ReJSON-RL': { read: (key) => ['JSON.GET', key], rowsOf: whole },
};

/** The type of another module is compared by its serialized form. */
export const typeNamed = (name: string): Type => types[name] ?? { read: (key) => ['DUMP', key], rowsOf: whole };
