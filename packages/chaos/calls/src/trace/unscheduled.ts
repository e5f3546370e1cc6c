import type { Cluster, LeftOut } from '@qflow/core';
import { whyUndecoded } from '@qflow/protocols';

export const NO_PROXY = 'a store inside the process, such as SQLite, passes no proxy';

/** The links whose calls can neither be held nor failed. */
export async function unscheduledIn({ links }: Cluster): Promise<readonly LeftOut[]> {
  return ((await links?.calls?.traffic()) ?? []).flatMap(({ from, to, protocol }) => {
    const why = protocol === null ? undefined : whyUndecoded(protocol);
    return why === undefined ? [] : { what: `the calls of ${from} to ${to}`, why };
  });
}
