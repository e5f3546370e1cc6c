import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type ActiveRules, activeRules } from './active-rules.ts';
import { type Link, openLink } from './link.ts';
import type { ProxyRule } from './rule.ts';

const there = { from: 'n1', to: 'n2' };
const back = { from: 'n2', to: 'n1' };
let link: Link;
let rules: ActiveRules;
let server: Server;
let talks: Talk[];

/** What Node.js warns of, such as listeners that nobody takes away. */
const warnings: Error[] = [];
process.on('warning', (warning) => warnings.push(warning));

beforeEach(async () => {
  talks = [];
  server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    let first = Buffer.alloc(0);
    const greeted = (bytes: Buffer): void => {
      first = Buffer.concat([first, bytes]);
      if (first.length >= 4) {
        socket.off('data', greeted);
        const talk = talks[first.readUInt32LE()]!;
        talk.listener = side(socket, talk.number);
        talk.listener.hear(first.subarray(4));
      }
    };
    socket.on('data', greeted);
    socket.on('error', () => undefined);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  link = await openLink({ dialler: 'n1', listener: 'n2' });
  link.setUpstream({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  rules = activeRules(() => [link]);
});

afterEach(async () => {
  for (const { dialler, listener } of talks) {
    dialler.socket.destroy();
    listener?.socket.destroy();
  }
  await link.close();
  server.close();
  expect(warnings).toEqual([]);
});

/** A connection over the link on which both ends say all they can for as long as they may, neither waiting for the other. */
interface Talk {
  readonly number: number;
  readonly dialler: Side;
  /** Once the connection has got through. */
  listener?: Side;
}

interface Side {
  readonly socket: Socket;
  readonly saidBytes: number;
  /** Bytes that came as they were said, in their order. */
  readonly heardBytes: number;
  readonly heardOther: boolean;
  readonly hasHeardEnd: boolean;
  hear(bytes: Buffer): void;
  /** It says no more. */
  finish(): void;
}

const pattern = Buffer.from(
  Array.from({ length: 65_521 }, (_, place) => (Math.imul(place, 0x9e37_79b1) >>> 24) & 0xff),
);

/** What a connection says from this byte on: no two places of it and no two connections sound alike for long. */
function saying(number: number, from: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  for (let done = 0; done < length;) {
    done += pattern.copy(bytes, done, (number * 7_919 + from + done) % pattern.length);
  }
  return bytes;
}

function side(socket: Socket, number: number): Side {
  let saidBytes = 0;
  let heardBytes = 0;
  let heardOther = false;
  let hasHeardEnd = false;
  let isFinishing = false;
  const hear = (bytes: Buffer): void => {
    heardOther ||= !bytes.equals(saying(number, heardBytes, bytes.length));
    heardBytes += bytes.length;
  };
  const closed = once(socket, 'close').catch(() => undefined);
  socket.on('data', hear);
  socket.on('error', () => undefined);
  socket.on('end', () => {
    hasHeardEnd = true;
  });
  void (async () => {
    while (!isFinishing && !socket.destroyed && socket.writable) {
      const bytes = saying(number, saidBytes, 1 + ((saidBytes * 31) % 8_000));
      saidBytes += bytes.length;
      if (!socket.write(bytes)) {
        await Promise.race([new Promise((resolve) => socket.once('drain', resolve)), closed]);
      }
      await sleep(1);
    }
    if (socket.writable) {
      socket.end();
    }
  })();
  return {
    socket,
    get saidBytes() {
      return saidBytes;
    },
    get heardBytes() {
      return heardBytes;
    },
    get heardOther() {
      return heardOther;
    },
    get hasHeardEnd() {
      return hasHeardEnd;
    },
    hear,
    finish() {
      isFinishing = true;
    },
  };
}

function dial(): Talk {
  const socket = connect({ ...link.address, allowHalfOpen: true, noDelay: true });
  const number = talks.length;
  const greeting = Buffer.alloc(4);
  greeting.writeUInt32LE(number);
  socket.write(greeting);
  const talk: Talk = { number, dialler: side(socket, number) };
  talks.push(talk);
  return talk;
}

const holding = fc.oneof(
  fc.constant<ProxyRule>({ kind: 'cut' }),
  fc.constant<ProxyRule>({ kind: 'cut', flapping: { cutMs: 3, wholeMs: 2 } }),
  fc.constant<ProxyRule>({ kind: 'stall' }),
  fc.record<ProxyRule & { kind: 'delay' }>({
    kind: fc.constant('delay'),
    delayMs: fc.nat(10),
    jitterMs: fc.nat(10),
    distribution: fc.constantFrom('uniform', 'normal', 'pareto'),
  }),
  fc.constant<ProxyRule>({ kind: 'bandwidth', bytesPerSecond: 2e6, burstBytes: 5_000 }),
  fc.constant<ProxyRule>({ kind: 'packet-loss', share: 0.1, retransmitMs: 2 }),
  fc.constant<ProxyRule>({ kind: 'slow-close', delayMs: 5 }),
  fc.constant<ProxyRule>({ kind: 'slice', averageBytes: 500, variationBytes: 400, pauseMs: 0.1 }),
  fc.constant<ProxyRule>({ kind: 'time-out', afterMs: 0, how: 'end' }),
);
const breaking = fc.oneof(
  fc.constant<ProxyRule>({ kind: 'reset' }),
  fc.nat(20_000).map<ProxyRule>((bytes) => ({ kind: 'limit', bytes })),
  fc.constantFrom('end' as const, 'reset' as const).map<ProxyRule>((how) => ({ kind: 'time-out', afterMs: 4, how })),
);

const changesOf = (rule: fc.Arbitrary<ProxyRule>) =>
  fc.array(
    fc.record({
      id: fc.constantFrom('a', 'b', 'c', 'd'),
      rule: fc.option(rule, { freq: 3 }),
      on: fc.subarray([there, back], { minLength: 1 }),
      connectionShare: fc.constantFrom(1, 1, 0.5),
      dials: fc.boolean(),
      waitMs: fc.nat(6),
    }),
    { minLength: 50, maxLength: 50 },
  );
type Change = ReturnType<typeof changesOf> extends fc.Arbitrary<readonly (infer One)[]> ? One : never;

/** What rules of each kind have done. */
type Actions = Record<string, number>;

/** Puts rules in place, changes and removes them while at least three connections talk, and more are made. */
async function disturb(changes: readonly Change[], actions: Actions): Promise<void> {
  const inForce = new Map<string, ProxyRule>();
  const taken = (id: string): void => {
    const kind = inForce.get(id)?.kind;
    for (const { effects } of rules.counters(id)) {
      actions[kind!] = (actions[kind!] ?? 0) + effects;
    }
  };
  dial();
  dial();
  dial();
  for (const { id, rule, on, connectionShare, dials, waitMs } of changes) {
    taken(id);
    if (rule === null) {
      rules.remove(id);
      inForce.delete(id);
    } else {
      rules.apply({ id, rule, seed: 1, connectionShare }, on);
      inForce.set(id, rule);
    }
    if (dials && talks.length < 8) {
      dial();
    }
    await sleep(waitMs);
  }
  for (const id of inForce.keys()) {
    taken(id);
    rules.remove(id);
  }
}

async function until(what: string, holds: () => boolean): Promise<void> {
  await expect.poll(holds, { interval: 2, timeout: 20_000, message: what }).toBe(true);
}

/** The property is checked on one link: whatever an earlier run left on it is gone. */
async function hangUp(): Promise<void> {
  for (const { dialler, listener } of talks) {
    dialler.socket.destroy();
    listener?.socket.destroy();
  }
  await until('the link is empty', () => link.forward.flows.size === 0 && link.backward.flows.size === 0);
  talks = [];
}

/** Both ends say no more: all that was said has come, in order, and the end after it. */
async function finishWhole(all: readonly Talk[]): Promise<void> {
  await until('every connection has got through', () => all.every(({ listener }) => listener !== undefined));
  for (const { dialler, listener } of all) {
    dialler.finish();
    listener!.finish();
  }
  await until('every connection has ended', () =>
    all.every(({ dialler, listener }) => dialler.hasHeardEnd && listener!.hasHeardEnd),
  );
  for (const { dialler, listener } of all) {
    expect(dialler).toMatchObject({ heardBytes: listener!.saidBytes, heardOther: false });
    expect(listener!).toMatchObject({ heardBytes: dialler.saidBytes, heardOther: false });
  }
}

test('whatever rules that hold come, change and go under load, every byte arrives in order, both ways, and nothing hangs', async () => {
  const actions: Actions = {};
  await fc.assert(
    fc.property(changesOf(holding), async (changes) => {
      await disturb(changes, actions);
      await finishWhole(talks);
      await hangUp();
    }),
    { numRuns: 15, endOnFailure: true, plugins: [fc.interruptAfterTimeLimit(60_000)] },
  );
  // Each of them did something: without that, nothing is shown.
  const kinds = ['bandwidth', 'cut', 'delay', 'packet-loss', 'slice', 'stall', 'time-out'];
  expect(Object.keys(actions).filter((kind) => actions[kind]! > 0)).toEqual(expect.arrayContaining(kinds));
}, 120_000);

test('rules that break connections among them lose no byte in the middle, and what comes after them is whole', async () => {
  const actions: Actions = {};
  let broken = 0;
  await fc.assert(
    fc.property(changesOf(fc.oneof(holding, breaking)), async (changes) => {
      await disturb(changes, actions);
      const later = [dial(), dial()];
      for (const { dialler, listener } of talks.slice(0, -2)) {
        dialler.finish();
        listener?.finish();
      }
      await finishWhole(later);
      const over = (one: Side | undefined): boolean => one === undefined || one.hasHeardEnd || one.socket.destroyed;
      await until('every connection has ended or broken', () =>
        talks.every(({ dialler, listener }) => over(dialler) && over(listener)),
      );
      for (const { dialler, listener } of talks) {
        expect([dialler.heardOther, listener?.heardOther ?? false]).toEqual([false, false]);
        expect(dialler.heardBytes).toBeLessThanOrEqual(listener?.saidBytes ?? 0);
        expect(listener?.heardBytes ?? 0).toBeLessThanOrEqual(dialler.saidBytes);
        broken += dialler.socket.destroyed || listener === undefined ? 1 : 0;
      }
      await hangUp();
    }),
    { numRuns: 15, endOnFailure: true, plugins: [fc.interruptAfterTimeLimit(60_000)] },
  );
  expect(broken).toBeGreaterThan(10);
  expect(Object.keys(actions).filter((kind) => actions[kind]! > 0)).toEqual(expect.arrayContaining(['limit', 'reset']));
}, 120_000);
