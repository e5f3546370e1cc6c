import { documentOf, textsAt, valueAt } from '../../http/fields.ts';
import { type Filling, fieldsIn } from '../../http/request-template.ts';
import type { Requests } from '../../http/requests.ts';
import { holesOfSteps, type StoreOperations } from '../../http/store-operations.ts';
import type { Delivered, Grant, Operations } from '../../operations/operations.ts';
import type { Exchanges } from './exchanges.ts';
import { transactOver } from './transactions.ts';

type OverHttp = Operations<Exchanges>;
type Group<Key extends keyof StoreOperations> = NonNullable<StoreOperations[Key]>;

/** The operations of a description, in the form in which a module has them. */
export function operationsOver(requests: Requests): OverHttp {
  const { read, lock, transaction, queue, counter, ids, events, document, content, slow, chain } = requests;
  return {
    ...(lock && ofLock(lock)),
    ...(transaction && {
      transaction: (http, body) =>
        transactOver(http, { ...transaction, read: transaction.read ?? [{ send: read! }] }, body),
    }),
    ...(queue && ofQueue(queue)),
    ...(counter && {
      increment: (http, key, value) => http.write(counter.increment, { key, value }),
      count: async (http, key) => http.field(await http.send(counter.count, { key }), counter.countAt) as number,
    }),
    ...(ids && {
      generate: async (http, key) => http.field(await http.write(ids.generate, { key }), ids.idAt) as string,
    }),
    ...(events && ofEvents(events)),
    ...(document && {
      insert: (http, key, value) => http.write(document.insert, { key, value }),
      entries: async (http, key) =>
        http.items(await http.send(document.entries, { key })).map(({ message }) => message),
      rename: (http, key, value) => http.write(document.rename, { key, value }),
      title: async (http, key) => http.value(await http.send(document.title, { key })),
    }),
    ...(content && ofContent(content)),
    ...(chain && ofChain(chain)),
    ...(slow && { slow: (http) => http.send(slow, {}) }),
  };
}

const ofLock = ({ acquire, release, tokenAt }: Group<'lock'>): OverHttp => ({
  async acquire(http, key, { holder, leaseMs }) {
    const lease = { 'lease.ms': leaseMs, 'lease.seconds': Math.ceil(leaseMs / 1_000) };
    const given = { key, value: http.naming.value(holder), ...lease };
    const response = await http.send(acquire, given, release);
    // 423 is "Locked".
    if (http.isConflict(response, true) || (response.answer.came === 'answer' && response.answer.status === 423))
      return null;
    const holes = holesOfSteps(release);
    const all = { ...response.filling, ...http.fields(response, fieldsIn('acquire', holes)) };
    // The history keeps the grant, so it has only the fields that the release needs.
    const kept = Object.entries(all).filter(([hole]) => holes.includes(hole) && !(hole in given));
    return { ...Object.fromEntries(kept), ...(tokenAt && { token: http.field(response, tokenAt) }) } as Grant;
  },

  async release(http, key, grant) {
    const response = await http.send(release, { ...(grant as Filling), key, value: http.naming.value(grant.holder) });
    // A lease that has ended leaves nothing to release, and systems refuse that in many ways.
    const isRefused = response.answer.came === 'answer' && response.answer.status < 500;
    if (!isRefused) http.acknowledged(response);
  },
});

const ofQueue = ({ enqueue, dequeue, messages }: Group<'queue'>): OverHttp => ({
  enqueue: (http, key, value) => http.write(enqueue, { key, value }),
  ...(dequeue && { dequeue: async (http, key) => http.value(await http.send(dequeue, { key })) }),
  ...(messages && {
    messages: async (http, key) => http.items(await http.send(messages, { key })).map(({ message }) => message),
  }),
});

const ofEvents = ({ publish, deliveries, clockAt }: Group<'events'>): OverHttp => ({
  publish: (http, key, value) => http.write(publish, { key, value }),
  deliveries: async (http, key) =>
    http
      .items(await http.send(deliveries, { key }))
      .map(
        ({ message, item }) => (clockAt ? { message, clock: valueAt(item, clockAt) ?? null } : message) as Delivered,
      ),
});

const ofChain = ({
  block,
  digestAt,
  accusedAt,
  signersAt,
  signer,
  signerAt,
}: NonNullable<Requests['chain']>): OverHttp => ({
  async block(http, height) {
    const response = await http.send([{ send: block }], { height });
    const digest = http.field(response, digestAt);
    if (digest === undefined || digest === '') return null;
    const document = documentOf(http.success(response).text);
    return {
      digest: typeof digest === 'string' ? digest : JSON.stringify(digest),
      ...(accusedAt && { accused: textsAt(document, accusedAt) }),
      ...(signersAt && { signers: textsAt(document, signersAt) }),
    };
  },
  ...(signer && { signer: async (http) => http.field(await http.send([{ send: signer }], {}), signerAt) as string }),
});

/** The hash is the JSON of the fields that `get` takes from the responses of `put`. */
const ofContent = ({ put, get }: Group<'content'>): OverHttp => ({
  async put(http, value) {
    const response = await http.write(put, { value }, get);
    const { value: _, ...earlier } = response.filling;
    return JSON.stringify({ ...earlier, ...http.fields(response, fieldsIn('put', holesOfSteps(get))) });
  },
  async get(http, hash) {
    const response = await http.send(get, JSON.parse(hash));
    const [found] = http.items(response);
    // Any other body is wrong content, and no slip of the description: the preflight has read content back.
    return found?.message ?? (http.field(response) || null)?.toString();
  },
});
