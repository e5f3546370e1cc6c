import { Misuse } from '@qflow/core';
import { suggestion } from '@qflow/runner/terminal';

/** Resolves names of experiments and suites. Only strings of `offered` come out. @throws Misuse */
export function selectExperiments(offered: readonly string[], names: readonly string[]): string[] {
  const matches = (experiment: string, name: string) => experiment === name || experiment.startsWith(`${name}/`);
  const unknown = names.find((name) => !offered.some((experiment) => matches(experiment, name)));
  if (unknown === undefined) return offered.filter((experiment) => names.some((name) => matches(experiment, name)));
  const help = suggestion(unknown, offered) || `; it has ${offered.join(', ')}`;
  throw new Misuse(unknown, `the configuration file has no experiment or suite ${JSON.stringify(unknown)}${help}`);
}
