import { Archive } from '../state/archive.ts';
import { actors, type Entry } from '../state/audit-log.ts';
import { Store, type StoreOptions } from '../state/store.ts';
import type { Context } from './context.ts';
import { Events } from './events.ts';
import { applyRetention } from './retention.ts';
import { RunQueue } from './run-queue.ts';
import { Scheduler } from './scheduler.ts';

/** The server without HTTP and without timers. */
export interface Service extends Context {
  readonly queue: RunQueue;
  readonly scheduler: Scheduler;
  /** Does the work that is due. Call it each second. */
  tick(): void;
  close(): Promise<void>;
}

type ServiceOptions = Pick<Context, 'config' | 'setup' | 'host'> & Omit<StoreOptions, 'warn'>;

const RETENTION_INTERVAL_MS = 3_600_000;

/** Rebuilds the state from the results folder, which the caller has locked. */
export async function openService(options: ServiceOptions): Promise<Service> {
  const { config, setup, host, results, isOwner } = options;
  const events = new Events();
  let retentionDueMs = 0;
  function onEntry(entry: Entry): void {
    if (entry.event === 'run-finished') retentionDueMs = 0;
    options.onEntry(entry);
    events.publish(entry);
  }
  const store = await Store.open({ results, isOwner, onEntry, warn: host.warn });
  const context = { config, setup, host, store, events, archive: new Archive(results, store) };
  const queue = new RunQueue(context);

  store.record(actors.server, { event: 'server-started' });
  await queue.restore();
  // Reads the folder now, so that the first page does not wait for it.
  context.archive.runs();
  const scheduler = new Scheduler(context, queue);

  return {
    ...context,
    queue,
    scheduler,
    tick() {
      if (!isOwner()) return;
      try {
        if (Date.now() >= retentionDueMs) {
          retentionDueMs = Date.now() + RETENTION_INTERVAL_MS;
          applyRetention(context);
        }
        void scheduler.sendAlerts();
        queue.advance();
        scheduler.startDue();
      } catch (thrown) {
        host.warn((thrown as Error).message);
      }
    },
    async close() {
      await queue.close();
      if (isOwner()) await scheduler.sendAlerts();
      store.record(actors.server, { event: 'server-stopped' });
    },
  };
}
