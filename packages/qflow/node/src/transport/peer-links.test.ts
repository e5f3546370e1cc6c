import type { Connection, Stream } from '@libp2p/interface';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from '../platform/system-clock.ts';
import { peerLinks } from './peer-links.ts';

function linked(clock = systemClock()) {
  const listener = { onMessage() {}, onConnected() {}, onDisconnected: vi.fn() };
  const links = peerLinks({ clock, pingIntervalMs: 100, pingTimeoutMs: 200, messageBytes: 9 }, listener);
  onTestFinished(() => links.close());
  const tcp = { socket: { setTimeout() {} }, onData() {} };
  const connection = { muxer: { maConn: { stream: tcp } }, abort: vi.fn() };
  const stream = new EventTarget();
  links.adopt(1, connection as unknown as Connection, stream as Stream);
  return { links, listener, connection, stream };
}

test.each(['close', 'remoteCloseWrite'])('the event %s of its stream ends a link and its connection', (event) => {
  const { links, listener, connection, stream } = linked();
  expect(links.connected()).toEqual([1]);

  stream.dispatchEvent(new Event(event));

  expect(links.connected()).toEqual([]);
  expect(listener.onDisconnected.mock.calls).toEqual([[1]]);
  expect(connection.abort).toHaveBeenCalledOnce();
});

test('a link that has ended leaves no timer, and no caller waiting for its queue', async () => {
  const timers = new Set<object>();
  const { links, stream } = linked({
    ...systemClock(),
    after() {
      const timer = { cancel: (): void => void timers.delete(timer) };
      timers.add(timer);
      return timer;
    },
  });
  expect(timers.size).toBe(1);
  const flushed = links.flushed();

  stream.dispatchEvent(new Event('close'));

  expect(timers.size).toBe(0);
  expect(await flushed).toBe(false);
});
