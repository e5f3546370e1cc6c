import { type Filling, fieldsIn, requestFor, type Step } from '../../http/request-template.ts';
import { holesOfSteps, type StoreOperations } from '../../http/store-operations.ts';
import { Aborted, type Transaction } from '../../operations/operations.ts';
import { optimistically } from '../../operations/optimistic.ts';
import { type Exchanges, type Response, Unserved } from './exchanges.ts';

type Described = NonNullable<StoreOperations['transaction']> & { readonly read: readonly Step[] };
type Body = (transaction: Transaction) => Promise<void>;

/** In the form of the run's values, a text can be found anywhere in a response, also in base64. */
const stored = ({ naming }: Exchanges, text: string): string => naming.value(`x${Buffer.from(text).toString('hex')}`);

function textIn(http: Exchanges, response: Response): string | null {
  const value = http.value(response);
  return value && Buffer.from(http.naming.plain(value)!.slice(1), 'hex').toString();
}

/** Runs a transaction that `begin` opens, or else as reads and one conditional batch. */
export async function transactOver(http: Exchanges, described: Described, body: Body): Promise<void> {
  let isCommitting = false;
  async function commit(text: string | undefined, filling: Filling): Promise<boolean> {
    isCommitting = true;
    const response = await http.send([{ send: { ...described.commit, ...(text && { body: text }) } }], filling);
    if (http.isConflict(response, true)) return false;
    http.acknowledged(response);
    return true;
  }
  try {
    await (described.begin === undefined ? asBatch : asSession)(http, described, body, commit);
  } catch (thrown) {
    // Without its commit a transaction has surely had no effect.
    throw thrown instanceof Unserved && !isCommitting ? new Unserved({ ...thrown.outcome, type: 'fail' }) : thrown;
  }
}

/** @param body replaces that of the description */
type Commit = (body: string | undefined, filling: Filling) => Promise<boolean>;

async function asSession(http: Exchanges, described: Described, body: Body, commit: Commit): Promise<void> {
  const { begin = [], read, write, rollback = [] } = described;
  const later = [...read, ...write, ...rollback, { send: described.commit }];
  const opened = await http.write(begin, {}, later);
  const filling = { ...opened.filling, ...http.fields(opened, fieldsIn('begin', holesOfSteps(later))) };
  async function step(steps: readonly Step[], own: Filling): Promise<Response> {
    const response = await http.send(steps, { ...filling, ...own });
    if (http.isConflict(response)) throw new Aborted();
    return response;
  }
  try {
    await body({
      read: async (key) => textIn(http, await step(read, { key })),
      write: async (key, text) => http.acknowledged(await step(write, { key, value: stored(http, text) })),
    });
  } catch (thrown) {
    if (rollback.length > 0) await http.send(rollback, filling).catch(() => undefined);
    throw thrown;
  }
  if (!(await commit(undefined, filling))) throw new Aborted();
}

function asBatch(http: Exchanges, described: Described, body: Body, commit: Commit): Promise<void> {
  const { read, write, unchanged = [], absent = [] } = described;
  const pieceOf = ([step]: readonly Step[], filling: Filling): string => requestFor(step!.send, filling).body!.text;
  return optimistically<{ readonly text: string | null; readonly condition: string }>(body, {
    async read(key) {
      const response = await http.send(read, { key });
      const text = textIn(http, response);
      if (text === null) return { text, condition: pieceOf(absent, { key }) };
      const fields = http.fields(response, fieldsIn('read', holesOfSteps(unchanged)));
      return { text, condition: pieceOf(unchanged, { ...fields, key, expected: stored(http, text) }) };
    },
    // Also without writes: only the conditions show that the reads were of one state.
    commit(reads, writes) {
      const lists = {
        conditions: [...reads.values()].map(({ condition }) => condition),
        writes: [...writes].map(([key, text]) => pieceOf(write, { key, value: stored(http, text) })),
      };
      return commit(withLists(described.commit.body ?? '', lists), {});
    },
  });
}

/** Fills `{conditions}` and `{writes}` in. An empty list takes the comma between the two with it. */
const withLists = (body: string, lists: Readonly<Record<string, readonly string[]>>): string =>
  body.replace(/\{(conditions|writes)\}(?:\s*,\s*\{(conditions|writes)\})?/g, (_, first: string, second = '') =>
    [...lists[first]!, ...(lists[second] ?? [])].join(', '),
  );
