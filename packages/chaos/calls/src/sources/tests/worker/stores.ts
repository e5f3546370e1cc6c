import type { Message, OwnStore, StoreProtocol } from '@qflow/adapters';
import { type Cluster, messageOf } from '@qflow/core';
import { type Application, saveInbox } from '@qflow/systems';
import { storesOf } from '../../../instruments/rewind/stores.ts';
import { type Checkpoint, Timeline } from '../../../instruments/rewind/timeline.ts';
import { testsOf } from '../../../instruments/settings.ts';
import { storeUrlOf } from '../../../instruments/state/dependencies.ts';
import { describeUnrenewed } from './wording.ts';

export type OwnStores = Awaited<ReturnType<typeof ownStoresOf>>;

/** The stores as an adapter uses them. @throws Error for one that does not prove to be the run's own */
export async function ownStoresOf(application: Application, cluster: Cluster) {
  const proved = await storesOf(application, cluster);
  const addresses = await Promise.all(
    proved.map(async ({ name, protocol }): Promise<OwnStore> => {
      const { port, username: user } = await storeUrlOf(name, application, cluster);
      const proxiedPort = Number(testsOf(application).filled(`{${name}.port}`, cluster));
      return { name, protocol: protocol as StoreProtocol, proxiedPort, directPort: Number(port), user };
    }),
  );
  /** Two processes may ask for one database at once. */
  let lastLogin = Promise.resolve();
  function inTurn(work: () => Promise<void>): Promise<void> {
    lastLogin = lastLogin.then(work);
    return lastLogin;
  }
  const ownOf = (store: string) => proved.find(({ name }) => name === store)!.own;
  return {
    addresses,
    login: ({ store, ...login }: Message<'login'>) => inTurn(() => ownOf(store).admit(login)),
    applyRowSecurity: () => Promise.all(proved.map(({ own }) => own.applyRowSecurity())),
    renew: ({ store, dump, ...login }: Message<'container'>) =>
      inTurn(async () => {
        try {
          await ownOf(store).renew(login, dump);
        } catch (thrown) {
          throw new Error(describeUnrenewed(store, thrown));
        }
      }),
    async execute({ store, statements }: Message<'statements'>): Promise<{ readonly error?: string }> {
      try {
        await ownOf(store).execute(statements);
        return {};
      } catch (thrown) {
        return { error: messageOf(thrown) };
      }
    },
  };
}

export type Checkpoints = Awaited<ReturnType<typeof openCheckpoints>>;

/** The earlier states of the stores that the pauses and the transactions of one command need. */
export async function openCheckpoints(application: Application, cluster: Cluster) {
  const timeline = await Timeline.open(application, cluster);
  const inboxes = application.services.flatMap(({ name }) => application.hosting.inboxOf?.(name, cluster) ?? []);
  const marks = new Map<Checkpoint, string>();

  /** @param endsOthers only the marks of test transactions are still needed */
  async function take(endsOthers = false): Promise<Checkpoint> {
    const taken = await timeline.checkpoint();
    if (endsOthers && marks.size === 0) timeline.forgetEarlier();
    return taken;
  }

  return {
    timeline,
    take,

    /** Gives the function that hides the cases of a pause from its test, which counts on its next id and on its mails. */
    async saveCounts(): Promise<() => Promise<unknown>> {
      const saved = await Promise.all([timeline.saveSequences(), ...inboxes.map(saveInbox)]);
      return () => Promise.all(saved.map((restore) => restore()));
    },

    async mark(store: string, endsOthers: boolean) {
      const mark = await take(endsOthers);
      marks.set(mark, store);
      return { mark };
    },

    /** As a rollback, it leaves the sequences and the other stores alone. */
    async restore({ mark }: Message<'restore'>): Promise<void> {
      if (!marks.has(mark)) throw new RangeError(`an adapter restores the unknown mark ${mark}`);
      const restoreSequences = await timeline.saveSequences();
      await timeline.rewind(mark, marks.get(mark));
      await restoreSequences();
      marks.delete(mark);
    },
  };
}
