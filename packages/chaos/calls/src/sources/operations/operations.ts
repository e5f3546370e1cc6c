import { canSend, type Use } from '@qflow/systems';
import type { Subject, TwoItems } from '../../cases/subject.ts';
import { runSource } from '../../engine/engine.ts';
import { sendUse, useIn } from '../../engine/entries/operation.ts';
import { listUnknownWebhooks } from '../../engine/entries/webhooks.ts';
import { whyNoDeployments } from '../../engine/origins/deployment.ts';
import { itemOrigin, newUse, prepare } from '../../engine/origins/item.ts';
import { abilitiesOfServer } from '../../engine/source.ts';
import { alone, type Reply } from '../../instruments/harness/entry.ts';
import { type Instruments, observing, openStores } from '../../instruments/harness/instruments.ts';
import { callsOf, replyIn } from '../../instruments/harness/reference.ts';
import { trafficOf } from '../../instruments/state/dependencies.ts';
import { meets } from '../../instruments/trace/timers.ts';
import { IDLE_STORES_EVENT, idleStoresOf } from '../../instruments/visibility/idle-stores.ts';
import { budgets } from '../../kinds/attempts/budget.ts';
import type { Suite } from '../../kinds/kind.ts';
import type { Offer } from '../../plan/planner.ts';
import { entriesOf, readOf, variantOf, type WrittenOperation, withInput } from './entries.ts';
import { followUpsAmong, pairsOf, readsBefore } from './pairs.ts';
import { watchTrial } from './signs.ts';

export const offerOfOperations = (instruments: Instruments): Offer => ({
  abilities: abilitiesOfServer(instruments.application, whyNoDeployments(instruments)),
  budget: budgets.thorough,
});

/** Runs one suite on one written operation. */
export function testOperation(instruments: Instruments, name: string, suite: Suite): Promise<void> {
  const { application, run, log, learnt } = instruments;
  const all = entriesOf(instruments);
  const entry = all.find((one) => one.name === name)!;
  const findSigns = watchTrial(instruments, entry);
  async function work(): Promise<void> {
    if (!application.requests.traffic) listUnknownWebhooks(instruments, []);
    const signs = await findSigns();
    await openStores(instruments);
    const subjects = () => [{ ...subjectOf(instruments, all, entry, suite), firstUse: () => signs }];
    await runSource(instruments, { ...offerOfOperations(instruments), entriesLastFor: 'run', subjects }, [suite]);
    // One operation need not call a database, so this only warns.
    const idle = idleStoresOf(application.services, await trafficOf(run.cluster));
    if (idle.hasNoDatabase) log.record(IDLE_STORES_EVENT, idle);
  }
  return observing(instruments, work, learnt.isSilent(name));
}

/** A write that can replace its key is tested on a new key, and on one that exists. */
export function subjectOf(
  instruments: Instruments,
  all: readonly WrittenOperation[],
  entry: WrittenOperation,
  suite?: Suite,
): Subject {
  const { name, operation } = entry;
  const after = (prefix: readonly WrittenOperation[], name: string, first: WrittenOperation): Subject => ({
    name,
    scenario: alone(
      withInput(instruments.application, first),
      itemOrigin(instruments, prefix, { isCached: suite === 'calls' && prefix.length > 0 }),
    ),
    pairs: (plain, sampler) => pairsOf({ ...instruments, sampler }, plain, { name, prefix, first, entry, all }),
  });
  return {
    ...after(entry.prefix, name, entry),
    others: operation.overwrites ? [after([entry], 'overwrite', variantOf(entry, { key: 'existing' }))] : [],
    followUps: () => followUpsAmong(instruments, entry, all),
    readsBeside: () => readsBefore(instruments, entry),
    twoItems: () => twoItemsOf(instruments, entry),
    read: (plain) =>
      canSend(useIn(replyIn(plain)), 'read') && operation.effect !== 'gone' ? readOf(instruments, entry) : undefined,
    // A timer that meets no operation gets its faults with the first.
    hasTimer: ({ calls }, plain) => entry === all[0] || calls.some((call) => meets(call, callsOf(plain))),
  };
}

/** The read of an operation, and its write. */
function twoItemsOf(instruments: Instruments, entry: WrittenOperation): readonly TwoItems[] {
  const { requester } = instruments;
  const { name, prefix, operation } = entry;
  const { subject } = operation;
  if (operation.read === undefined || operation.effect !== 'stored' || requester.gateBefore(entry)) return [];
  const send = (use: Use, request: 'read' | 'write') => requester.send(() => sendUse(instruments, entry, use, request));
  const fresh = (isRead: boolean) => async () => {
    const words = requester.newWords();
    const other = (await prepare(instruments, [...prefix, entry], words, [])).at(-1)!;
    let own = (await prepare(instruments, isRead ? [...prefix, entry] : prefix, words)).at(-1);
    const read = () => send(own && canSend(own, 'read') ? own : other, 'read');
    async function write(): Promise<Reply> {
      const reply = await send(newUse(entry, words, 'A', own), 'write');
      own = reply.use;
      return reply;
    }
    return { words, read, held: isRead ? read : write, readOther: () => send(other, 'read') };
  };
  const ofRead = { name: `the read of ${name}`, subject, fresh: fresh(true) };
  return [...(subject === name ? [ofRead] : []), { name, subject, fresh: fresh(false) }];
}
