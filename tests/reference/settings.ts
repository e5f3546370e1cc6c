import {
  defaultStopConditions,
  describeStop,
  type StopCondition,
  uncared,
} from '../../packages/chaos/core/src/experiment/stop-condition.ts';
import { sources } from '../../packages/chaos/core/src/settings/resolve.ts';
import { settingsSchema } from '../../packages/chaos/core/src/settings/settings.ts';
import { code, table } from './markdown.ts';

/** One condition of each kind, to describe it by: those that are watched by default as they are. */
const examples: readonly StopCondition[] = [
  ...defaultStopConditions,
  uncared,
  { stop: 'error-rate-above', ceiling: 0.2, forMs: 2_000 },
  { stop: 'latency-above', ms: 500, forMs: 2_000 },
  { stop: 'probe', probe: 'queue', above: 1_000 },
];

export function settingsTable(): string {
  const defaults: Readonly<Record<string, unknown>> = settingsSchema.parse({});
  return table(
    ['flag', 'variable', 'key in the file', 'default'],
    Object.entries(sources).map(([key, { variable, flag }]) => [
      ...[flag, variable, key].map(code),
      key in defaults ? code(String(defaults[key])) : "the experiment's own",
    ]),
  );
}

export const stopConditionsTable = (): string =>
  table(
    ['as data', 'stops the run when'],
    examples.map((one) => [
      `${code(JSON.stringify(one))}${one === uncared || defaultStopConditions.includes(one) ? ' \\*' : ''}`,
      describeStop(one),
    ]),
  );
