import { createInterface } from 'node:readline';
import type { StrangersAnswered, StrangersOrders } from '@qflow/plugin';
import { type KnownCluster, type Petitioner, petitioner } from './petitioner.ts';

/** Between two that begin. Each handshake takes a node some milliseconds of a processor that others need, too. */
const everyMs = 30;
/** More wait for a cluster that does not answer in time. */
const greatestUnderWay = 8;
const answersWithinMs = 2_000;
/** All want the same one: a cluster that gave away several would stand still, and its recovery be waited for in vain. */
const wantedSeat = 0;

type Ports = StrangersOrders['at'][string];
type Counts = { -readonly [Name in keyof StrangersAnswered]: number };

/** Plays strangers until its input ends: see `PreparedTarget.strangers`. */
export function playStrangers(known: KnownCluster, seed: string): void {
  const counts = new Map<string, Counts>();
  const underWay = new Set<Promise<void>>();
  let orders: StrangersOrders = { order: 0, identities: 0, at: {} };
  /** Made when their turn comes: all at once they would take a second of a processor. */
  const strangers = new Map<number, Promise<Petitioner>>();
  let obeyed = 0;
  let turn = 0;

  const countsOf = (name: string): Counts => {
    const found = counts.get(name) ?? { knocked: 0, letIn: 0, asked: 0, counted: 0 };
    counts.set(name, found);
    return found;
  };
  const say = (): void => {
    const at = Object.fromEntries(Object.keys(orders.at).map((name) => [name, countsOf(name)]));
    process.stdout.write(`${JSON.stringify({ order: obeyed, at })}\n`);
  };

  async function obey(next: StrangersOrders): Promise<void> {
    orders = next;
    // Whom it leaves alone is not bothered any more once it answers.
    await Promise.all(underWay);
    obeyed = Math.max(obeyed, next.order);
    say();
  }

  function act(): void {
    const nodes = Object.entries(orders.at);
    if (nodes.length === 0 || underWay.size >= greatestUnderWay) {
      return;
    }
    // After one round each comes to the next node.
    const [name, ports] = nodes[(turn + Math.floor(turn / orders.identities)) % nodes.length]!;
    const acting = Promise.all([knock(turn, ports, countsOf(name)), ask(turn, ports, countsOf(name))]).then(() => {
      underWay.delete(acting);
      say();
    });
    underWay.add(acting);
    turn += 1;
  }

  function stranger(turn: number): Promise<Petitioner> {
    const index = turn % orders.identities;
    const found = strangers.get(index) ?? petitioner(known, `${seed} ${index}`);
    strangers.set(index, found);
    return found;
  }

  async function knock(index: number, { peers }: Ports, count: Counts): Promise<void> {
    const knocking = await stranger(index);
    count.knocked += 1;
    const isLetIn = await knocking.knock(peers).catch(() => false);
    count.letIn += isLetIn ? 1 : 0;
  }

  /** Where a stranger says that peers find him: a port of the cluster itself, so that nobody else is dialled. */
  const somePort = (index: number): number => {
    const ports = Object.values(orders.at);
    return ports[index % ports.length]!.peers;
  };

  /** One after another approves that the first of them takes a seat, each in the name of another seat; then it is the next one's turn. */
  async function ask(index: number, { api }: Ports, count: Counts): Promise<void> {
    const [first, seat] = [Math.floor(index / known.validators), index % known.validators];
    const endpoint = `http://127.0.0.1:${api}/api/v1`;
    try {
      const { epoch, view } = (await answerOf(`${endpoint}/system/health`)).body as { epoch: number; view: number };
      const change = (await stranger(first)).claim(wantedSeat, somePort(first));
      count.asked += 1;
      const approval = (await stranger(first + seat)).approval(change, seat, { epoch, view });
      const { isOk } = await answerOf(`${endpoint}/seats/approvals`, approval);
      count.counted += isOk ? 1 : 0;
    } catch {
      // A node that does not answer counts nothing.
    }
  }

  createInterface({ input: process.stdin })
    .on('line', (line) => void obey(JSON.parse(line) as StrangersOrders))
    .on('close', () => process.exit());
  setInterval(act, everyMs);
}

async function answerOf(url: string, asked?: object): Promise<{ readonly isOk: boolean; readonly body: unknown }> {
  const message = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(asked) };
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), answersWithinMs);
  try {
    const response = await fetch(url, { ...(asked === undefined ? {} : message), signal: late.signal });
    return { isOk: response.ok, body: await response.json() };
  } finally {
    clearTimeout(timer);
  }
}
