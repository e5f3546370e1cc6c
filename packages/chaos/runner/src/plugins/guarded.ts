import { runInNewContext } from 'node:vm';
import { type Environment, Misuse, messageOf, type Plugin, type Reporter, type System, type Target } from '@qflow/core';
import { mapValues } from 'es-toolkit/object';
import { PLUGIN_TIMEOUT_MS, withTimeout } from './timeout.ts';

type Warn = (line: string) => void;

const late = `it did not finish within ${PLUGIN_TIMEOUT_MS / 1_000} s`;
const causeOf = (thrown: unknown) => messageOf(thrown).split('\n')[0];

/** A user's plugin, made safe to run: its hooks cannot hang or break a run, and its targets get the trial of every system. */
export function guarded(plugin: Plugin, warn: Warn = (line) => void process.stderr.write(`${line}\n`)): Plugin {
  const { name, reporters = [], targets = {}, environments = {} } = plugin;
  return {
    ...plugin,
    reporters: reporters.map((reporter) => isolated(reporter, name, warn)),
    targets: mapValues(targets, (kind) =>
      typeof kind === 'function' ? bounded(kind, systemOf) : { ...kind, make: bounded(kind.make, systemOf) },
    ),
    environments: mapValues(environments, (make) =>
      bounded(make, (environment) => withBoundedProbe(environment, name)),
    ),
  };
}

/** Only a script's timeout can end a function that loops. */
const bounded =
  <Part>(make: (options: never) => Part, wrap: (part: Part) => Part) =>
  (options?: unknown): Part =>
    wrap(runInNewContext('make(options)', { make, options }, { timeout: PLUGIN_TIMEOUT_MS }));

/** `unfit` runs before an experiment, where no other bound applies. */
function withBoundedProbe(environment: Environment, plugin: string): Environment {
  // The registry refuses a malformed one.
  if (typeof environment?.unfit !== 'function') return environment;
  const unfit = (target: Target) =>
    withTimeout(() => environment.unfit(target), late).catch((thrown) => {
      throw new Misuse(plugin, `environment "${environment.name}" of plugin "${plugin}": unfit(): ${causeOf(thrown)}`);
    });
  // A copy would lose the methods and private fields of a class instance.
  return new Proxy(
    { ...environment },
    {
      get(_, key) {
        const member: unknown = key === 'unfit' ? unfit : Reflect.get(environment, key);
        return typeof member === 'function' ? member.bind(environment) : member;
      },
    },
  );
}

const systemOf = (made: Target | System): System =>
  (made as System | undefined)?.target === undefined ? { target: made as Target } : (made as System);

/** Reporters are called in the middle of an injection, and before the result is written. */
function isolated(reporter: Reporter, plugin: string, warn: Warn): Reporter {
  let hasWarned = false;
  const attempt = async (call: () => unknown): Promise<void> => {
    try {
      await call();
    } catch (thrown) {
      if (!hasWarned) warn(`Warning: reporter "${reporter.name}" of plugin "${plugin}" failed: ${causeOf(thrown)}`);
      hasWarned = true;
    }
  };
  return {
    name: reporter.name,
    onProgress: (progress) => void attempt(() => reporter.onProgress?.(progress)),
    onExperimentEnd: (result) => void attempt(() => reporter.onExperimentEnd?.(result)),
    onRunEnd: (results) => attempt(() => withTimeout(() => reporter.onRunEnd?.(results), late)),
  };
}
