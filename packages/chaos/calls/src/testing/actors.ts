import { charge, retried } from './simulate.ts';
import type { Process, Program } from './simulated-application.ts';
import type { Row, Session } from './simulated-session.ts';

type Tick = (db: Session) => Promise<unknown>;

/** Pauses after each tick, and drops its errors. */
export const loop =
  (tick: Tick, pauseMs = 200) =>
  async ({ connect, sleep }: Process): Promise<never> => {
    for (;;) await sleep(pauseMs).then(() => tick(connect()).catch(() => undefined));
  };

/** As `setInterval`: a slow tick does not delay the next. */
export const interval = (tick: Tick) => loop(async (db) => void tick(db).catch(() => undefined));

/** A timer sends one reminder for each line. */
export const reminders = (overlaps: boolean): Program => ({
  spend: async ({ db, value }) => void (await db.insert('lines', { value })),
  boot: (overlaps ? interval : loop)(async (db) => {
    const line = await db.find('lines', ({ isSent }) => !isSent);
    if (line !== undefined) await db.post('/mails').then(() => db.update('lines', line.id, () => ({ isSent: true })));
  }),
});

/** A timer that sets a flag while it runs. The sound one takes over a flag that it has left. */
export const flagged = (bug: boolean, pauseMs = 200): Program => ({
  spend: async ({ db }) => void (await db.insert('lines')),
  async boot(process) {
    await process.connect().update('tasks', 1, () => ({ isRunning: false }));
    await loop(async (db) => {
      if (!(await db.update('tasks', 1, ({ isRunning }) => !(bug && isRunning) && { isRunning: true }))) return;
      await db.find('lines', () => false);
      await db.update('tasks', 1, () => ({ isRunning: false }));
    }, pauseMs)(process);
  },
});

/** `spend` queues a job of two steps, and `cancel` stops it. */
export const cancellable = (bug: 'ignores-claim' | 'overwrites' | 'stamps' | undefined): Program => ({
  operations: { cancel: { write: 'POST /cards/{card.id}/cancel {"of": {spend.value}}', refused: 409 } },
  async spend({ db, id, later }) {
    if (!(await db.update('cards', id, ({ status }) => status === undefined && { status: 'queued' }))) return 409;
    later(20, async (job) => {
      const claim = { status: 'running', ...(bug === 'stamps' && { hasBegun: true }) };
      if (await job.update('cards', id, ({ status }) => status === 'queued' && claim))
        await job.update(
          'cards',
          id,
          ({ status }) => (bug === 'overwrites' || status === 'running') && { status: 'done' },
        );
    });
    return 200;
  },
  async cancel({ db, id }) {
    const isOpen = (status: string): boolean => status === 'queued' || status === 'running';
    if (!isOpen((await db.select('cards', id))!.status)) return 409;
    const changed = await db.update('cards', id, ({ status }) => isOpen(status) && { status: 'cancelled' });
    return changed || bug === 'ignores-claim' ? 200 : 409;
  },
});

/** `spend` receives events. The sound one counts each once. */
export const receiver = (bug: boolean, redelivered: readonly string[]): Program => ({
  keys: { redelivered },
  operation: { write: 'POST /hooks/{card.id} {"event_id": {value}}' },
  spend: ({ db, id, value }) =>
    db.transaction(async () => {
      if ((await db.insert('seen', { id: value })) || bug) await charge({ db, id });
      return 200;
    }),
});

/** `spend` starts a job in the server, which notes its errors. The sound start ends the jobs that a kill has left. */
export const analysis = (bug?: 'stays-running' | 'keeps-part' | 'keeps-fee'): Program => ({
  async spend({ db, id, later }) {
    await retried(() => db.update('cards', id, () => ({ status: 'running' })));
    later(50, (job) => {
      const end = (status: string) => job.update('cards', id, (card) => card.status === 'running' && { status });
      const step = () =>
        bug === 'keeps-fee' ? job.update('fees', 1, ({ sum = 0 }) => ({ sum: sum + 1 })) : job.insert('parts');
      const work = () => step().then(() => end('done'));
      return (bug?.startsWith('keeps') ? work() : job.transaction(work)).catch(() => end('failed'));
    });
    return 200;
  },
  async boot({ connect }) {
    if (bug !== 'stays-running')
      await connect().updateAll('cards', ({ status }) => (status === 'running' ? { status: 'failed' } : {}));
  },
});

/** A read looks at its card twice, and `spend` moves cents within that card. */
export const twoLooks = (bug: boolean, show: (first: Row, second: Row) => Row): Program => ({
  spend: async ({ db, id }) =>
    void (await db.update('cards', id, ({ cents, spent = 0 }) => ({ cents: cents - 10, spent: spent + 10 }))),
  async read({ db, id }) {
    const [first, second] = [await db.select('cards', id), await db.select('cards', id)];
    return show(first!, bug ? second! : first!);
  },
});

/** The job of `spend` stores its result without a look at its card. @param keeps whether it spares a card that `cancel` has closed */
export const blind = (keeps: 'nothing' | 'status' | 'all'): Program => ({
  operations: { cancel: 'POST /cards/{card.id}/cancel {"of": {spend.value}}' },
  async spend({ db, id, later }) {
    await db.update('cards', id, ({ status }) => status === undefined && { status: 'new', result: null });
    const done = { status: 'done', result: 'text' };
    const ofClosed = { nothing: done, status: { result: 'text' }, all: false as const }[keeps];
    later(50, (job) => job.update('cards', id, ({ status }) => (status === 'closed' ? ofClosed : done)));
    return 200;
  },
  cancel: async ({ db, id }) => void (await db.update('cards', id, () => ({ status: 'closed', result: null }))),
});
