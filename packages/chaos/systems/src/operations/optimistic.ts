import { Aborted, type Transaction } from './operations.ts';

interface Store<Version> {
  read(key: string): Promise<Version>;
  /** Applies the writes atomically if no key has changed since it was read, and resolves with whether it did. */
  commit(reads: ReadonlyMap<string, Version>, writes: ReadonlyMap<string, string>): Promise<boolean>;
}

/** A transaction on a server that has only conditional batches. @throws Aborted */
export async function optimistically<Version extends { readonly text: string | null }>(
  body: (transaction: Transaction) => Promise<unknown>,
  store: Store<Version>,
): Promise<void> {
  const reads = new Map<string, Version>();
  const writes = new Map<string, string>();
  await body({
    async read(key) {
      if (writes.has(key)) return writes.get(key);
      if (!reads.has(key)) reads.set(key, await store.read(key));
      return reads.get(key)!.text;
    },
    write: async (key, text) => writes.set(key, text),
    // The commit verifies the read, so no update is lost.
    async append(key, text) {
      writes.set(key, `${(await this.read(key)) ?? ''}${text}`);
    },
  });
  if (!(await store.commit(reads, writes))) throw new Aborted();
}
