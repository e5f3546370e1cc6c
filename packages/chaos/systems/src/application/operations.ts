import { Conventions } from '../http/conventions.ts';
import { chainOf, operationsOf, parentsOf, type WrittenOperation } from '../http/operations.ts';
import { allHolesOf, fieldsIn, holesIn, holesOf, type RequestTemplate } from '../http/request-template.ts';
import type { Requests } from '../http/requests.ts';

/** An operation of an application: a write, and the read that shows its effect. An item is one use of its chain. */
export interface ItemOperation extends Pick<WrittenOperation, 'write' | 'becomes' | 'once'> {
  readonly name: string;
  /** Its own, or that of the first operation that it names and that has one. */
  readonly read: RequestTemplate | undefined;
  /** The operation that made the record which its read shows. */
  readonly subject: string;
  /** The operations that come first on its item, and then itself. */
  readonly chain: readonly string[];
  readonly isRetried: boolean;
  /** The description says `stores: false`. */
  readonly storesNothing?: boolean;
  readonly hasValue: boolean;
  /** Whether its read, or else the request of `once`, takes a field of its own response. */
  readonly needsId: Readonly<Record<'read' | 'count', boolean>>;
  readonly conventions: Conventions;
  /**
   * What its read has to show after an acknowledgement. The preflight clears it where the read of another operation does not show
   * this one's value, and where a deletion takes only a part of the item.
   */
  effect: 'stored' | 'gone' | null;
  /** Whether a second write to a key replaces the first. The preflight clears it where the API rejects one. */
  overwrites: boolean;
}

/** Fields that an operation has sent itself. Another operation may name them where the response lacks them. */
export const isSent = (hole: string): boolean => /^[^.]+\.(key|value|uuid)$/.test(hole);

export function itemOperationsOf(requests: Requests): readonly ItemOperation[] {
  const all = operationsOf(requests);
  const hasValue = (name: string): boolean => holesOf(all.get(name)!.write).includes('value');
  const readerOf = (name: string): string | undefined =>
    all.get(name)!.read === undefined
      ? parentsOf(name, all)
          .map(readerOf)
          .find((one) => one !== undefined)
      : name;
  function subjectOf(name: string): string {
    const { write, read } = all.get(name)!;
    const namesOwn = holesOf(read ?? write).some(
      (hole) => ['key', 'uuid'].includes(hole) || fieldsIn(name, [hole]).length > 0,
    );
    const isOwn = read !== undefined && write.method !== 'DELETE' && (hasValue(name) || namesOwn);
    const parent = parentsOf(name, all).find((one) => readerOf(one) !== undefined);
    return isOwn || parent === undefined ? name : subjectOf(parent);
  }

  return [...all].map(([name, written]): ItemOperation => {
    const { write, becomes, once, retried = false } = written;
    const read = all.get(readerOf(name) ?? name)!.read;
    const subject = subjectOf(name);
    const takesId = (template?: RequestTemplate): boolean => fieldsIn(name, allHolesOf(template)).length > 0;
    const isDeletion = write.method === 'DELETE' && subject !== name;
    const stores = subject === name || hasValue(name) ? 'stored' : null;
    const headers = Object.values({ ...requests.headers, ...write.headers }).flatMap(holesIn);
    const isIdempotencyKey =
      write.method === 'POST' && (once !== undefined || headers.includes('key') || headers.includes('uuid'));
    const isByKey =
      read !== undefined && holesOf(read).some((hole) => hole === 'key' || hole === 'uuid') && !takesId(read);
    return {
      name,
      write,
      read,
      becomes,
      once,
      subject,
      chain: chainOf(name, all),
      isRetried: retried,
      storesNothing: written.stores === false,
      hasValue: hasValue(name),
      needsId: { read: takesId(read), count: takesId(once?.ask ?? read) },
      conventions: new Conventions(written),
      // A record that is only marked as deleted says so in `becomes`.
      effect: read === undefined ? null : isDeletion ? (becomes === undefined ? 'gone' : null) : stores,
      overwrites: name === 'write' && isByKey && !isIdempotencyKey && !retried,
    };
  });
}
