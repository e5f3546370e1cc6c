import { Aborted, type Operations, type Transaction } from '../../operations/operations.ts';
import { optimistically } from '../../operations/optimistic.ts';
import { elementOrMisplaced } from '../../system/misplaced.ts';

/** The JSON gateway leaves out fields that are zero or empty, and sends 64-bit integers as text. */
export interface Response {
  readonly header: { readonly revision: string };
  readonly succeeded?: boolean;
  readonly ID?: string;
  readonly kvs?: readonly Entry[];
}

interface Entry {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
}

export interface Gateway {
  range(body: object): Promise<Response>;
  post(path: string, body: object): Promise<Response>;
}

const encoded = (text: string): string => Buffer.from(text).toString('base64');
const decoded = (text = ''): string => Buffer.from(text, 'base64').toString();
const textOf = (entry: Entry | undefined): string | null => (entry === undefined ? null : decoded(entry.value));

const pair = (key: string, value: string) => ({ key: encoded(key), value: encoded(value) });
const put = (key: string, value: string, lease?: string) => ({ requestPut: { ...pair(key, value), lease } });
const below = (key: string) => ({ key: encoded(`${key}/`), rangeEnd: encoded(`${key}0`) });
const oldestFirst = (key: string) => ({
  ...below(key),
  sortTarget: 'CREATE',
  sortOrder: 'ASCEND',
  serializable: false,
});
const isAt = (key: string, modRevision = '0') => ({ key: encoded(key), target: 'MOD', modRevision });
const isMissing = (key: string) => isAt(key);

const commit = async (etcd: Gateway, compare: readonly object[], success: readonly object[]): Promise<boolean> =>
  (await etcd.post('kv/txn', { compare, success })).succeeded === true;

const elementsIn = ({ kvs = [] }: Response, key: string) =>
  kvs.map((one) => elementOrMisplaced(decoded(one.key).slice(key.length + 1), decoded(one.value)));

/** As in the STM of etcd's Go client, all reads are at the revision of the first. */
function transaction(etcd: Gateway, body: (transaction: Transaction) => Promise<unknown>): Promise<void> {
  let snapshot: object | undefined;
  return optimistically<{ text: string | null; revision: string | undefined }>(body, {
    async read(key) {
      const { header, kvs: [entry] = [] } = await etcd.range({ key: encoded(key), ...snapshot });
      snapshot ??= { revision: header.revision, serializable: true };
      return { text: textOf(entry), revision: entry?.mod_revision };
    },
    commit: async (reads, writes) =>
      writes.size === 0 ||
      commit(
        etcd,
        [...reads].map(([key, { revision }]) => isAt(key, revision)),
        [...writes].map(([key, text]) => put(key, text)),
      ),
  });
}

/** The elements of a set and the messages of a queue are keys below its own. */
export const etcdOperations: Operations<Gateway> = {
  async read(etcd, key) {
    const response = await etcd.range({ ...below(key), key: encoded(key) });
    const [first] = response.kvs ?? [];
    return first === undefined || decoded(first.key) === key ? textOf(first) : elementsIn(response, key);
  },
  write: (etcd, key, value) => etcd.post('kv/put', pair(key, value)),
  cas: (etcd, key, expected, value) =>
    commit(etcd, [expected === null ? isMissing(key) : { ...pair(key, expected), target: 'VALUE' }], [put(key, value)]),

  add: (etcd, key, element) => etcd.post('kv/put', pair(`${key}/${element}`, element)),
  elements: async (etcd, key) => elementsIn(await etcd.range(below(key)), key),

  transaction,

  // The token is the revision at which the key was created. The lease of a refused client expires by itself.
  async acquire(etcd, key, { holder, leaseMs }) {
    const { ID } = await etcd.post('lease/grant', { TTL: Math.ceil(leaseMs / 1_000) });
    const { succeeded, header } = await etcd.post('kv/txn', {
      compare: [isMissing(key)],
      success: [put(key, holder, ID)],
    });
    return succeeded === true ? { token: header.revision } : null;
  },
  release: (etcd, key, { token }) =>
    commit(etcd, [isAt(key, String(token))], [{ requestDeleteRange: { key: encoded(key) } }]),

  // A marker outlives the message, so that a retried publish does nothing.
  enqueue(etcd, key, message) {
    const marker = `${key}-sent/${message}`;
    return commit(etcd, [isMissing(marker)], [put(marker, ''), put(`${key}/${message}`, message)]);
  },
  async dequeue(etcd, key) {
    const { kvs: [head] = [] } = await etcd.range({ ...oldestFirst(key), limit: 1 });
    if (head === undefined) return null;
    const isTaken = await commit(
      etcd,
      [isAt(decoded(head.key), head.mod_revision)],
      [{ requestDeleteRange: { key: head.key } }],
    );
    if (!isTaken) throw new Aborted();
    return textOf(head);
  },
  messages: async (etcd, key) => ((await etcd.range(oldestFirst(key))).kvs ?? []).map(({ value }) => decoded(value)),

  increment: (etcd, key, amount) =>
    transaction(etcd, async (open) => open.write(key, String(Number(await open.read(key)) + amount))),
  count: async (etcd, key) => textOf((await etcd.range({ key: encoded(key) })).kvs?.[0]),
  generate: async (etcd, key) => (await etcd.post('kv/put', pair(key, ''))).header.revision,
};
