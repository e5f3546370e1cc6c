import type { Clock, TrafficClass, Waiting } from '@qflow/ports';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type FrameKind, frameReader, writeFrame } from './framing.ts';
import { createLink, type Link } from './link.ts';
import { createOutbox, createSharedOutbox } from './outbox.ts';

const text = (bytes: Uint8Array) => Buffer.from(bytes).toString();
const message = (value: string) => new Uint8Array(Buffer.from(value));
const turn = () => new Promise<void>((resolve) => setImmediate(resolve));

/** A clock that the test moves. */
function manualClock() {
  let nowMs = 0;
  let timers: { dueMs: number; action: () => void }[] = [];
  const clock: Clock = {
    monotonicMs: () => nowMs,
    calendarMs: () => nowMs,
    after(delayMs, action) {
      const timer = { dueMs: nowMs + delayMs, action };
      timers.push(timer);
      return {
        cancel: () => {
          timers = timers.filter((other) => other !== timer);
        },
      };
    },
  };
  /** Runs what is due on the way; with `frozen`, only at the end, like a process that was stopped. */
  const advance = (byMs: number, frozen = false, afterFirst = () => {}) => {
    const endMs = nowMs + byMs;
    for (;;) {
      const [next] = timers.filter((timer) => timer.dueMs <= endMs).sort((a, b) => a.dueMs - b.dueMs);
      if (next === undefined) break;
      nowMs = frozen ? endMs : Math.max(nowMs, next.dueMs);
      timers = timers.filter((timer) => timer !== next);
      next.action();
      afterFirst();
    }
    nowMs = endMs;
  };
  return { clock, advance, pending: () => timers.length };
}

function linkWith(overrides: { takes?: () => boolean; bounds?: Waiting; shared?: boolean } = {}) {
  const { clock, advance, pending } = manualClock();
  const received: string[] = [];
  const sent: Uint8Array[] = [];
  const aborted: string[] = [];
  const link: Link = createLink(
    {
      send(bytes) {
        sent.push(bytes);
        return overrides.takes?.() ?? true;
      },
      abort: (reason) => {
        aborted.push(reason.message);
        link.over();
      },
    },
    {
      clock,
      pingIntervalMs: 100,
      pingTimeoutMs: 200,
      messageBytes: 1000,
      outbox: (nowMs) => (overrides.shared ? createSharedOutbox(nowMs) : createOutbox(nowMs, overrides.bounds)),
      onMessage: (bytes) => received.push(text(bytes)),
    },
  );
  /** What has left, frame by frame. */
  const frames = (): string[] => {
    const seen: string[] = [];
    const read = frameReader(100_000, (kind, payload) => seen.push(kind === 'message' ? text(payload) : kind));
    sent.forEach(read);
    return seen;
  };
  return { link, advance, pending, received, sent, aborted, frames };
}

function frame(kind: FrameKind, payload = ''): Buffer {
  const target = Buffer.alloc(5 + payload.length);
  writeFrame(target, 0, kind, message(payload));
  return target;
}

describe('frames', () => {
  test('come out whole, however the stream is cut into pieces', async () => {
    await fc.assert(
      fc.property(fc.array(fc.string({ maxLength: 50 })), fc.array(fc.nat(60)), (messages, cuts) => {
        const stream = Buffer.concat(messages.map((value) => frame('message', Buffer.from(value).toString('latin1'))));
        const seen: string[] = [];
        const read = frameReader(1000, (_kind, payload) => seen.push(text(payload)));
        let offset = 0;
        for (const cut of [...cuts, stream.length]) {
          read(stream.subarray(offset, offset + cut));
          offset += cut;
        }
        expect(seen).toEqual(messages.map((value) => text(message(Buffer.from(value).toString('latin1')))));
      }),
    );
  });
});

describe('a link', () => {
  test('sends the messages of a turn together', async () => {
    const { link, sent, frames } = linkWith();
    link.send(message('a'), 'consensus');
    link.send(message('b'), 'consensus');
    expect(sent).toEqual([]);
    await turn();

    expect(sent.length).toBe(1);
    expect(frames()).toEqual(['a', 'b']);
  });

  test('sends the first request at once, and later ones together, or with what is urgent', async () => {
    const { link, sent, frames, advance } = linkWith();
    link.send(message('first'), 'requests');
    await turn();
    expect(frames()).toEqual(['first']);

    link.send(message('second'), 'requests');
    link.send(message('third'), 'requests');
    advance(9);
    await turn();
    expect(sent.length).toBe(1);
    advance(1);
    await turn();
    expect(sent.length).toBe(2);

    link.send(message('fourth'), 'requests');
    link.send(message('vote'), 'consensus');
    await turn();
    expect(frames()).toEqual(['first', 'second', 'third', 'vote', 'fourth']);
  });

  test('waits while the stream wants no more, and drops what is too much', async () => {
    let takes = false;
    const { link, frames } = linkWith({ takes: () => takes, bounds: { consensus: 30, requests: 30, bulk: 30 } });
    link.send(message('first'), 'consensus');
    await turn();
    link.send(message('second'), 'consensus');
    link.send(message('third'), 'consensus');
    link.send(message('more than there is room for'), 'consensus');
    await turn();
    expect(frames()).toEqual(['first']);

    takes = true;
    link.drained();
    expect(frames()).toEqual(['first', 'second', 'third']);
  });

  test('drops a message that no peer would take, and breaks with a peer that sends one', async () => {
    const { link, sent, aborted } = linkWith();
    link.send(new Uint8Array(1001), 'consensus');
    await turn();
    expect(sent).toEqual([]);

    link.received(Buffer.from([0, 1, 0, 0, 0]));
    expect(aborted).toEqual(['a frame of 65536 bytes, more than 1000']);
  });

  test('breaks with a peer that sends another protocol', () => {
    const { link, aborted } = linkWith();
    link.received(Buffer.from('GET / HTTP/1.1'));

    expect(aborted).toEqual(['unknown kind of frame']);
  });

  test('is flushed when the peer has echoed what came after', async () => {
    const { link, frames } = linkWith();
    let flushed: boolean | undefined;
    link.send(message('before'), 'consensus');
    void link.flushed().then((value) => {
      flushed = value;
    });
    await turn();
    expect(frames()).toEqual(['before', 'mark']);
    expect(flushed).toBeUndefined();

    link.received(frame('marked'));
    await turn();
    expect(flushed).toBe(true);
  });

  test('is not flushed when it ends before', async () => {
    const { link } = linkWith();
    const flushed = link.flushed();
    link.over();

    expect(await flushed).toBe(false);
    expect(await link.flushed()).toBe(false);
  });

  test('echoes what the peer asks', async () => {
    const { link, frames } = linkWith();
    link.received(frame('probe'));
    await turn();

    expect(frames()).toEqual(['echo']);
  });

  test('asks a silent peer for a sign of life, and breaks when none comes in time', async () => {
    const { advance, frames, aborted, pending } = linkWith();
    advance(100);
    await turn();
    expect(frames()).toEqual(['probe']);
    advance(199);
    expect(aborted).toEqual([]);
    advance(1);

    expect(aborted).toEqual(['silent for 300 ms']);
    expect(pending()).toBe(0);
  });

  test('asks nothing while messages come, and goes on with a peer that answers', async () => {
    const { link, advance, frames, aborted } = linkWith();
    for (let time = 0; time < 1000; time += 50) {
      advance(50);
      link.received(frame('message', 'x'));
    }
    await turn();
    expect(frames()).toEqual([]);

    for (let time = 0; time < 3000; time += 150) {
      advance(150);
      link.received(frame('echo'));
    }
    await turn();
    expect(frames().length).toBeGreaterThan(5);
    expect(aborted).toEqual([]);
  });

  test('is asked for a sign of life by one of its two ends alone', async () => {
    const { clock, advance } = manualClock();
    const probes = { asking: 0, asked: 0 };
    const options = { clock, pingIntervalMs: 100, pingTimeoutMs: 200, messageBytes: 1000, onMessage() {} };
    const counting = (end: keyof typeof probes) =>
      frameReader(1000, (kind) => {
        probes[end] += kind === 'probe' ? 1 : 0;
      });
    const [fromAsking, fromAsked] = [counting('asking'), counting('asked')];
    const asking: Link = createLink(
      {
        send(bytes) {
          fromAsking(bytes);
          asked.received(bytes);
          return true;
        },
        abort() {},
      },
      options,
    );
    const asked: Link = createLink(
      {
        send(bytes) {
          fromAsked(bytes);
          asking.received(bytes);
          return true;
        },
        abort() {},
      },
      { ...options, isAsked: true },
    );
    for (let time = 0; time < 3_000; time += 10) {
      advance(10);
      await turn();
      await turn();
    }

    expect(probes.asking).toBeGreaterThan(8);
    expect(probes.asked).toBe(0);
  });

  test('is asked at moments that all nodes of a machine share, and never later than after an interval', async () => {
    const { clock, advance } = manualClock();
    const askedAtMs: number[] = [];
    const options = { pingIntervalMs: 100, pingTimeoutMs: 200, messageBytes: 1000, onMessage() {} };
    const startsAtMs = [0, 10, 70, 110];
    for (let nowMs = 0; nowMs <= 210; nowMs += 10) {
      if (startsAtMs.includes(nowMs)) {
        // Each node counts from its own start.
        const own: Clock = { ...clock, monotonicMs: () => clock.monotonicMs() - nowMs };
        createLink({ send: () => askedAtMs.push(clock.monotonicMs()) > 0, abort() {} }, { ...options, clock: own });
      }
      await turn();
      advance(10);
      await turn();
    }

    expect(askedAtMs).toEqual([100, 100, 150, 200]);
  });

  test('reads once more before it judges', () => {
    const { link, advance, aborted } = linkWith();
    advance(100);
    // Late, as on a busy machine; the echo is read right after the timer.
    advance(250, true, () => link.received(frame('echo')));
    advance(100);
    expect(aborted).toEqual([]);
  });

  test('does not blame the peer for the time that it stood still itself', () => {
    const { link, advance, aborted } = linkWith();
    advance(100);
    advance(60_000, true);
    expect(aborted).toEqual([]);

    link.received(frame('echo'));
    advance(200);
    expect(aborted).toEqual([]);
  });
});

describe('classes of traffic', () => {
  const sendAll = (link: Link, traffic: TrafficClass, ...values: string[]) => {
    for (const value of values) {
      link.send(message(value), traffic);
    }
  };

  test('leave in the order of their urgency, not of sending', async () => {
    const { link, frames } = linkWith();
    sendAll(link, 'bulk', 'chunk');
    sendAll(link, 'requests', 'request');
    sendAll(link, 'consensus', 'vote');
    await turn();

    expect(frames()).toEqual(['vote', 'request', 'last-piece']);
  });

  test('keep bulk back until the peer has received what is in flight', async () => {
    const { clock } = manualClock();
    const received: number[] = [];
    const options = { clock, pingIntervalMs: 1e6, pingTimeoutMs: 1e6, messageBytes: 1e6 };
    const acknowledgements: Uint8Array[] = [];
    const toReceiver: Uint8Array[] = [];
    const sender = createLink(
      { send: (bytes) => toReceiver.push(bytes) > 0, abort() {} },
      { ...options, onMessage() {} },
    );
    const receiver = createLink(
      { send: (bytes) => acknowledgements.push(bytes) > 0, abort() {} },
      { ...options, onMessage: (bytes) => received.push(bytes.length) },
    );
    sender.send(new Uint8Array(100_000), 'bulk');
    await turn();
    const inFlight = toReceiver.reduce((sum, { length }) => sum + length, 0);
    expect(inFlight).toBeLessThan(34_000);
    expect(sender.waiting().bulk).toBe(100_000 - 32 * 1024);

    while (received.length === 0) {
      for (const bytes of toReceiver.splice(0)) {
        receiver.received(bytes);
      }
      await turn();
      for (const bytes of acknowledgements.splice(0)) {
        sender.received(bytes);
      }
      await turn();
    }
    expect(received).toEqual([100_000]);
    expect(sender.waiting()).toEqual({ consensus: 0, requests: 0, bulk: 0 });
  });

  test('shed bulk before anything else, and take one message that is larger than its queue', async () => {
    const { link, frames } = linkWith({ takes: () => false, bounds: { consensus: 1_000, requests: 1_000, bulk: 8 } });
    sendAll(link, 'consensus', 'first');
    await turn();
    sendAll(link, 'bulk', 'larger than 8 bytes', 'no room', 'none for this');
    sendAll(link, 'consensus', 'vote');
    expect(link.waiting().bulk).toBe('larger than 8 bytes'.length);
    link.drained();

    expect(frames()).toEqual(['first', 'vote', 'last-piece']);
  });

  test('break with a peer whose pieces never end', () => {
    const { link, aborted } = linkWith();
    for (let piece = 0; piece < 3; piece += 1) {
      link.received(frame('piece', 'x'.repeat(400)));
    }

    expect(aborted).toEqual(['a message of more than 1000 bytes']);
  });

  test('share one queue without a bound in a broken node, where nothing overtakes anything', async () => {
    const { link, frames } = linkWith({ shared: true });
    sendAll(link, 'bulk', 'chunk');
    sendAll(link, 'consensus', 'vote');
    await turn();
    expect(frames()).toEqual(['chunk', 'vote']);

    for (let number = 0; number < 10_000; number += 1) {
      link.send(new Uint8Array(1_000), 'bulk');
    }
    expect(link.waiting().consensus).toBe(10_000 * 1_005);
  });
});
