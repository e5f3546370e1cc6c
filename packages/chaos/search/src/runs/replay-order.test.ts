import { hasRounds, type RunFile, settingsSchema } from '@qflow/core';
import { experimentCatalogue } from '@qflow/plugin';
import { configuredFor } from '@qflow/runner';
import { fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { orderOf } from './replay-order.ts';

test('a long run replays in rounds only if it was stored with them', () => {
  const experiment = experimentCatalogue.find(({ name }) => name === 'nodes/multiple-failures')!;
  const settings = settingsSchema.parse({ duration: 60_000 });
  const replaysInRounds = (stored: Partial<RunFile>): boolean => {
    const file = { target: { name: 'fake' }, settings, configuration: null, ...stored } as RunFile;
    return hasRounds(configuredFor(orderOf(file, { version: '0', build: '0' }), experiment, fakeTarget), settings);
  };

  expect(replaysInRounds({ hasRounds: true })).toBe(true);
  expect(replaysInRounds({})).toBe(false);
});
