import { charge, retried } from './simulate.ts';
import type { Program, Request } from './simulated-application.ts';

type Session = Request['db'];

/** Has a pool of three connections with a timeout. With the bug, a transaction reads through that pool. */
export function pooled(bug: boolean): Program {
  let free: Session[] = [];
  async function borrow(sleep: Request['sleep'], work: (db: Session) => Promise<unknown>): Promise<undefined> {
    for (let tries = 0; free.length === 0; tries++) {
      if (tries === 20) throw new Error('no connection');
      await sleep(100);
    }
    const db = free.pop()!;
    await work(db).finally(() => free.push(db));
  }
  return {
    boot: async ({ connect }) => (free = [connect(), connect(), connect()]),
    spend: ({ id, sleep }) =>
      borrow(sleep, (db) =>
        db.transaction(async () => {
          await (bug ? borrow(sleep, (second) => second.list('plans')) : db.list('plans'));
          await charge({ db, id });
        }),
      ),
  };
}

/** With the bug, all calls to the provider take turns. */
export function queued(bug: boolean): Program {
  let last: Promise<unknown> = Promise.resolve();
  return {
    keys: { restarts: false },
    async spend({ db, value }) {
      const post = () => retried(() => db.post('/charges', value));
      last = bug ? last.then(post, post) : post();
      await last;
    },
  };
}
