import type { NetworkListener, Ports } from '@qflow/ports';
import { expect, test } from 'vitest';
import { createGate, gated } from './gate.ts';

function world() {
  const seen: string[] = [];
  let listener: NetworkListener | undefined;
  let due: (() => void) | undefined;
  const gate = createGate();
  const ports = gated(
    {
      clock: {
        monotonicMs: () => 5,
        calendarMs: () => 6,
        after: (_delayMs, action) => {
          due = action;
          return { cancel() {} };
        },
      },
      network: {
        send: (to) => seen.push(`sent to ${to}`),
        connected: () => [1],
        listen: (given) => {
          listener = given;
        },
        close() {},
      },
    } as Partial<Ports> as Ports,
    gate,
  );
  ports.network.listen({
    onMessage: (from) => seen.push(`message from ${from}`),
    onConnected: (peer) => seen.push(`${peer} up`),
    onDisconnected: (peer) => seen.push(`${peer} down`),
  });
  return { seen, gate, ports, listener: listener!, fire: () => due!() };
}

test('drops what would leave, holds what would come in, and lets it in in order', () => {
  const { seen, gate, ports, listener, fire } = world();
  ports.network.send(1, new Uint8Array());
  ports.clock.after(10, () => seen.push('timer'));
  gate.shut();
  ports.network.send(2, new Uint8Array());
  listener.onMessage(3, new Uint8Array());
  fire();
  listener.onDisconnected(3);
  expect(seen).toEqual(['sent to 1']);

  gate.open();
  expect(seen).toEqual(['sent to 1', 'message from 3', 'timer', '3 down']);
});

test('still honours a timer cancelled while it was held', () => {
  const { seen, gate, ports, fire } = world();
  const timer = ports.clock.after(10, () => seen.push('timer'));
  gate.shut();
  fire();
  timer.cancel();
  gate.open();

  expect(seen).toEqual([]);
});

test('holds again what follows when one of the held shuts it', () => {
  const { seen, gate, listener } = world();
  gate.shut();
  gate.pass(() => gate.shut());
  listener.onMessage(1, new Uint8Array());
  gate.open();
  expect(seen).toEqual([]);

  gate.open();
  expect(seen).toEqual(['message from 1']);
});
