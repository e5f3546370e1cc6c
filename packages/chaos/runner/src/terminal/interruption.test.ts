import { expect, test } from 'vitest';
import { listen } from './interruption.ts';
import type { EndingSignal } from './io.ts';

test('the first signal aborts, later ones change nothing and say so', () => {
  const said: string[] = [];
  let send: (signal: EndingSignal) => void = () => undefined;
  const onSignal = (heard: (signal: EndingSignal) => void) => {
    send = heard;
    return () => undefined;
  };
  const interruption = listen({ onSignal }, (line) => said.push(line));

  send('SIGTERM');
  send('SIGINT');

  expect(interruption.signal.aborted).toBe(true);
  expect(interruption.signal.reason).toMatchObject({ name: 'Interrupted', signal: 'SIGTERM' });
  expect(said).toEqual([
    'SIGTERM: stopping, and healing first.',
    'SIGINT: still healing; the run ends when its faults are removed.',
  ]);
});
