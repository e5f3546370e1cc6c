import type { Json } from '@qflow/checkers';
import { groupsOf } from '@qflow/core';
import { isIdempotencyHeader } from '@qflow/protocols';
import { type Application, holesIn, type ItemOperation, leavesOf, operationNamed } from '@qflow/systems';
import type { ItemEntry } from '../../engine/entries/operation.ts';
import { detectRedelivery, routeOf } from '../../engine/entries/webhooks.ts';
import { type Item, itemOrigin } from '../../engine/origins/item.ts';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import type { Entry } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { partsOf, withSwapped } from '../../kinds/races/varied-text.ts';
import { fieldsOf } from '../../plan/model/invocation.ts';

export interface WrittenOperation extends ItemEntry {
  /** The operations that come first on its item. */
  readonly prefix: readonly WrittenOperation[];
}

/** A template is JSON or a form, with placeholders for its values. */
function fieldNamesIn(template = ''): readonly string[] {
  const body = Buffer.from(template.replace(/\{[\w.:-]+\}/g, '0'));
  return Object.keys(fieldsOf({ body }));
}

/** One for each written operation. Profiles are kept by entry, so an experiment calls this once. */
export function entriesOf(instruments: Instruments): readonly WrittenOperation[] {
  const { application } = instruments;
  const made = new Map<string, WrittenOperation>();
  function make(operation: ItemOperation): WrittenOperation {
    const { name, chain, write, isRetried, becomes, storesNothing } = operation;
    const prefix = chain.slice(0, -1).map(named);
    const headers = Object.entries({ ...application.requests.headers, ...write.headers });
    return {
      kind: 'operation',
      name,
      operation,
      prefix,
      storesNothing,
      effect: write.method === 'DELETE' ? 'delete' : 'write',
      origin: itemOrigin(instruments, prefix),
      parent: prefix.at(-1),
      isRetried:
        isRetried || headers.some(([header, value]) => isIdempotencyHeader(header) && holesIn(value).length > 0),
      redelivery: detectRedelivery(application, [name, routeOf(write.method, write.path)], {
        headers: headers.map(([header]) => header),
        fields: fieldNamesIn(write.body),
      }),
      isAwaited: becomes !== undefined,
      stateFields: [...new Set([becomes ?? []].flat().flatMap((end) => leavesOf(end as Json).map(([path]) => path)))],
      invoke: (item: Item, lane) => item.send(lane),
    };
  }
  const named = (name: string): WrittenOperation =>
    getOrInsert(made, name, () => make(operationNamed(application, name)!));
  return application.operations.map(({ name }) => named(name));
}

export const variantOf = (entry: WrittenOperation, changes: Partial<ItemEntry>): WrittenOperation => ({
  original: entry,
  ...entry,
  ...changes,
});

/** Alone it reads an item that has been through the operation. Beside a write it reads the item of that one. */
export const readOf = (instruments: Instruments, entry: WrittenOperation): WrittenOperation =>
  variantOf(entry, {
    name: `the read of ${entry.operation.subject}`,
    effect: 'read',
    origin: itemOrigin(instruments, [...entry.prefix, entry]),
  });

export function withInput({ operations, requests }: Application, entry: WrittenOperation): WrittenOperation {
  const { operation } = entry;
  const text = `${operation.write.path}\n${operation.write.body ?? ''}`;
  const routes = new Map([
    ...operations.map(({ name, write }) => [name, write.path] as const),
    ...(requests.setup ?? []).map(({ as, send }) => [as, send.path] as const),
  ]);
  // Two placeholders name items of one kind if they take the same field from the same route.
  const kindOf = (hole: string): string => hole.replace(/^[^.]+/, (source) => routes.get(source) ?? source);
  const swapped = groupsOf([...new Set(holesIn(text))], kindOf).flatMap(
    (same) => withSwapped(text, `{${same[0]}}`, `{${same.at(-1)}}`) ?? [],
  );
  function entryWith(varied: string): Entry {
    const [path, body] = partsOf(varied);
    return variantOf(entry, {
      operation: { ...operation, write: { ...operation.write, path, ...(body && { body }) } },
    });
  }
  return variantOf(entry, { input: { text, swapped, entryWith } });
}
