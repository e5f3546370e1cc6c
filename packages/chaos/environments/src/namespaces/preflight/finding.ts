import type { EnvironmentName } from '@qflow/core';

/** Whether this machine can do one thing, as it has shown by doing it. */
export interface Finding {
  /** What it is, as in `user namespaces`. */
  readonly what: string;
  /** Environments that cannot be without it. Those of none make more faults possible. */
  readonly neededFor: readonly EnvironmentName[];
  /** Why not, in words; null: it can. */
  readonly why: string | null;
  /** How to get it; absent where nothing is known to help, or nothing has to. */
  readonly remedy?: string;
}

const installing = 'apt-get install ';

/** The remedy for a program that is missing. */
export const install = (...packages: readonly string[]): string => `${installing}${packages.join(' ')}`;

/** What an environment lacks here, in one line, or null. Packages that are missing besides are named with the first. */
export function lackOf(findings: readonly Finding[], environment: EnvironmentName): string | null {
  const missing = findings.filter(({ neededFor, why }) => why !== null && neededFor.includes(environment));
  const [first] = missing;
  if (first === undefined) return null;
  const packages = missing.flatMap(({ remedy }) =>
    remedy?.startsWith(installing) ? remedy.slice(installing.length).split(' ') : [],
  );
  const isInstalled = first.remedy?.startsWith(installing);
  return `${first.what}: ${reasonOf(isInstalled ? { ...first, remedy: install(...new Set(packages)) } : first)}`;
}

/** Why not, and how to get it. */
export const reasonOf = ({ why, remedy }: Finding): string => (remedy === undefined ? `${why}` : `${why}; ${remedy}`);
