import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { flagsOf } from './flags.ts';
import { resolveSettings } from './resolve.ts';
import { type ChaosTestConfig, settingsSchema } from './settings.ts';

test('the settings that nobody changed need no flag', () => {
  expect(flagsOf(settingsSchema.parse({}))).toEqual([]);
});

/** As the command line reads them. */
function read(flags: readonly string[]): ChaosTestConfig {
  const camel = (name: string): string => name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return resolveSettings({
    flags: Object.fromEntries(
      flags.flatMap((flag, at) => {
        if (flag.startsWith('--no-')) return [[camel(flag.slice(5)), 'false']];
        return flag.startsWith('--') ? [[camel(flag.slice(2)), flags[at + 1]]] : [];
      }),
    ),
  });
}

test('the flags of any settings give these settings again', async () => {
  const share = fc.integer({ min: 0, max: 1_000 }).map((thousandths) => thousandths / 1_000);
  const settings = fc.record(
    {
      failureRate: share,
      duration: fc.integer({ min: 1, max: 10_000_000 }),
      intensity: share,
      blastRadius: share,
      safetyChecks: fc.boolean(),
      autoRecovery: fc.boolean(),
      metricsCollection: fc.boolean(),
    },
    { requiredKeys: [] },
  );

  await fc.assert(
    fc.property(settings, (given) => {
      const complete = settingsSchema.parse(given);
      expect(read(flagsOf(complete))).toEqual(complete);
    }),
  );
});
