import type { Plugin, Reporter, System, Target } from '@qflow/chaos-core';
import { PLUGIN_TIMEOUT_MS, withTimeout } from './timeout.ts';

type Warn = (line: string) => void;

/** A user's plugin, made safe to run: its reporters cannot break a run, and its targets get the trial that every system gets. */
export function guarded(plugin: Plugin, warn: Warn = (line) => void process.stderr.write(`${line}\n`)): Plugin {
  const { name, reporters = [], targets = {} } = plugin;
  return {
    ...plugin,
    reporters: reporters.map((reporter) => isolated(reporter, name, warn)),
    targets: Object.fromEntries(Object.entries(targets).map(([key, make]) => [key, () => systemOf(make())])),
  };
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
      const [cause] = (thrown instanceof Error ? thrown.message : String(thrown)).split('\n');
      if (!hasWarned) warn(`Warning: reporter "${reporter.name}" of plugin "${plugin}" failed: ${cause}`);
      hasWarned = true;
    }
  };
  const late = `it did not finish within ${PLUGIN_TIMEOUT_MS / 1_000} s`;
  return {
    name: reporter.name,
    onProgress: (progress) => void attempt(() => reporter.onProgress?.(progress)),
    onExperimentEnd: (result) => void attempt(() => reporter.onExperimentEnd?.(result)),
    onRunEnd: (results) => attempt(() => withTimeout(() => reporter.onRunEnd?.(results), late)),
  };
}
