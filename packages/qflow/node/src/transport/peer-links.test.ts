import type { Connection, Stream } from '@libp2p/interface';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from '../platform/system-clock.ts';
import { peerLinks } from './peer-links.ts';

test.each(['close', 'remoteCloseWrite'])('the event %s of its stream ends a link and its connection', (event) => {
  const listener = { onMessage() {}, onConnected() {}, onDisconnected: vi.fn() };
  const links = peerLinks({ clock: systemClock(), pingIntervalMs: 100, pingTimeoutMs: 200, messageBytes: 9 }, listener);
  onTestFinished(() => links.close());
  const tcp = { socket: { setTimeout() {} }, onData() {} };
  const connection = { muxer: { maConn: { stream: tcp } }, abort: vi.fn() };
  const stream = new EventTarget();
  links.adopt(1, connection as unknown as Connection, stream as Stream);
  expect(links.connected()).toEqual([1]);

  stream.dispatchEvent(new Event(event));

  expect(links.connected()).toEqual([]);
  expect(listener.onDisconnected.mock.calls).toEqual([[1]]);
  expect(connection.abort).toHaveBeenCalledOnce();
});
