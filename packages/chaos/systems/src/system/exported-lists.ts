import type { Checker } from '@qflow/checkers';
import type { Experiment } from '@qflow/core';

const listNames = ['experiments', 'checks', 'metrics', 'reporters'] as const;

interface Lists {
  readonly experiments?: readonly Experiment[];
  readonly checks?: readonly Checker[];
  readonly metrics?: readonly object[];
  readonly reporters?: readonly object[];
}

/**
 * Adds the lists that a module exports beside its default export. A check that is silently dropped is a false pass.
 * @throws TypeError for a check that could not run
 */
export function withListsOf<System extends object>(sources: readonly object[], system: System & Lists): System {
  let merged = system;
  for (const source of sources) {
    for (const name of listNames) {
      const list = (source as Lists)[name];
      const present: readonly object[] = merged[name] ?? [];
      // An experiment's own check, exported for a unit test, must not judge all other experiments.
      const used = name === 'checks' ? checksOf(merged) : present;
      const added = Array.isArray(list) ? list.filter((one) => !used.some((other) => isSame(one, other))) : [];
      if (added.length > 0) merged = { ...merged, [name]: [...present, ...added] };
    }
  }
  const invalid = merged.checks?.findIndex((one) => !isCheck(one)) ?? -1;
  if (invalid >= 0) throw new TypeError(`checks[${invalid}] is no check; a check is { name, check(history) }`);

  for (const [name, value] of sources.flatMap((source) => Object.entries(source))) {
    const unused = (one: unknown) => isCheck(one) && !checksOf(merged).some((other) => isSame(one, other));
    if (!/^chec?k(er)?s?$/i.test(name) || ![value].flat().some(unused)) continue;
    throw new TypeError(`the export "${name}" would never run: "checks" has to be a list of all checks`);
  }
  return merged;
}

const checksOf = ({ checks = [], experiments = [] }: Lists): readonly Checker[] => [
  ...checks,
  ...experiments.flatMap((experiment) => experiment.checks ?? []),
];

const isCheck = (value: unknown): boolean =>
  typeof Object(value).name === 'string' && typeof Object(value).check === 'function';

const isSame = (one: unknown, other: unknown): boolean =>
  one === other || (Object(one).name !== undefined && Object(one).name === Object(other).name);
