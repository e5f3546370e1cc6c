import { allHolesOf, type Step, unknownIn } from './request-template.ts';
import { holesOfSteps, isFragment, type StoreOperations } from './store-operations.ts';

type Mistake = readonly [key: string, message: string];

const batchHoles = ['conditions', 'writes'];

/** The requests of one operation, and the placeholders that they may have and must have. */
interface Use {
  readonly key: string;
  readonly steps: readonly Step[] | undefined;
  readonly takes: readonly string[];
  readonly needs?: readonly string[];
}

/** The fields of a step's response, by its name. The last step also has the name of its operation. */
const fieldsOf = (all: readonly Step[] = [], operation: string): readonly string[] =>
  [...all.flatMap(({ as }) => as ?? []), operation].map((source) => `${source}.PATH`);

function usesOf(description: StoreOperations): readonly Use[] {
  const { lock, transaction, queue, counter, ids, events, document, content, slow } = description;
  const both = ['key', 'value'];
  const ofKey = (key: string, of: Use['steps']): Use => ({ key, steps: of, takes: ['key'], needs: ['key'] });
  const ofBoth = (key: string, of: Use['steps']): Use => ({ key, steps: of, takes: both, needs: both });
  const begun = transaction?.begin === undefined ? [] : fieldsOf(transaction.begin, 'begin');
  return [
    { ...ofKey('lock.acquire', lock?.acquire), takes: [...both, 'lease.ms', 'lease.seconds'] },
    { key: 'lock.release', steps: lock?.release, takes: [...both, ...fieldsOf(lock?.acquire, 'acquire')] },
    { key: 'transaction.begin', steps: transaction?.begin, takes: [] },
    { ...ofKey('transaction.read', transaction?.read), takes: ['key', ...begun] },
    { ...ofBoth('transaction.write', transaction?.write), takes: [...both, ...begun] },
    { ...ofKey('transaction.unchanged', transaction?.unchanged), takes: ['key', 'expected', 'read.PATH'] },
    ofKey('transaction.absent', transaction?.absent),
    {
      key: 'transaction.commit',
      steps: transaction && [{ send: transaction.commit }],
      ...(begun.length > 0 ? { takes: begun } : { takes: batchHoles, needs: batchHoles }),
    },
    { key: 'transaction.rollback', steps: transaction?.rollback, takes: begun },
    { ...ofBoth('queue.enqueue', queue?.enqueue), needs: ['value'] },
    { key: 'queue.dequeue', steps: queue?.dequeue, takes: ['key'] },
    { key: 'queue.messages', steps: queue?.messages, takes: ['key'] },
    ofBoth('counter.increment', counter?.increment),
    ofKey('counter.count', counter?.count),
    { key: 'ids.generate', steps: ids?.generate, takes: ['key'] },
    { ...ofBoth('events.publish', events?.publish), needs: ['value'] },
    { key: 'events.deliveries', steps: events?.deliveries, takes: ['key'] },
    ofBoth('document.insert', document?.insert),
    ofKey('document.entries', document?.entries),
    ofBoth('document.rename', document?.rename),
    ofKey('document.title', document?.title),
    { key: 'content.put', steps: content?.put, takes: ['value'], needs: ['value'] },
    { key: 'content.get', steps: content?.get, takes: fieldsOf(content?.put, 'put') },
    { key: 'slow', steps: slow, takes: [] },
  ].filter((use) => use.steps !== undefined);
}

export const holesOfStore = (description: StoreOperations): readonly string[] =>
  usesOf(description).flatMap(({ steps }) => holesOfSteps(steps));

/** @param ofSession the placeholders that a login and a set-up fill, as in `login.PATH` */
export function* mistakesInStore(
  description: StoreOperations & { readonly read?: unknown },
  ofSession: readonly string[],
): Generator<Mistake> {
  const { queue, content } = description;
  yield* inTransaction(description);
  if (queue !== undefined && (queue.dequeue ?? queue.messages) === undefined)
    yield ['queue', 'needs "dequeue" or "messages" beside "enqueue"'];
  for (const { key, steps = [], takes, needs = [] } of usesOf(description)) {
    for (const [place, { send }] of steps.entries()) {
      const earlier = steps.slice(0, place).flatMap(({ as }) => (as === undefined ? [] : `${as}.PATH`));
      const holes = allHolesOf(send).filter((hole) => !takes.includes(hole));
      const unknown = unknownIn(holes, [...takes, ...earlier, ...ofSession]);
      if (unknown !== null) yield [steps.length === 1 ? key : `${key}.${place}`, unknown];
    }
    const missing = needs.find((hole) => !holesOfSteps(steps).includes(hole));
    if (missing !== undefined) yield [key, `must have {${missing}} in it`];
  }
  if (content !== undefined && holesOfSteps(content.get).length === 0)
    yield ['content.get', 'must name the content by a field of the response to "put", as in "GET /blobs/{put.hash}"'];
}

function* inTransaction({ transaction, read }: Parameters<typeof mistakesInStore>[0]): Generator<Mistake> {
  if (transaction === undefined) return;
  const { begin, write, rollback } = transaction;
  const conditions = ['unchanged', 'absent'] as const;
  if (transaction.read === undefined && (begin !== undefined || read === undefined))
    yield ['transaction.read', 'must be a request such as "GET /{key}"'];
  if (begin !== undefined) {
    if (isFragment(write)) yield ['transaction.write', 'must be a request, since "begin" opens the transaction'];
    for (const key of conditions.filter((one) => transaction[one] !== undefined))
      yield [`transaction.${key}`, 'is for a conditional batch, which has no "begin"; remove one of them'];
    return;
  }
  if (!isFragment(write))
    yield ['transaction.write', 'must be a piece of JSON for {writes} in "commit"; or add "begin"'];
  if (rollback !== undefined) yield ['transaction.rollback', 'needs "begin"'];
  for (const key of conditions.filter((one) => transaction[one] === undefined))
    yield [`transaction.${key}`, 'must be a piece of JSON for {conditions} in "commit"; or add "begin"'];
}
