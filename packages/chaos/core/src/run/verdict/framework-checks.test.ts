import type { Evidence } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { explained } from './explain.ts';
import { frameworkChecks } from './framework-checks.ts';

const adviceOf = (name: string, evidence: Evidence[], hitsDependency = true): string =>
  explained([{ name, verdict: 'fail', evidence }], frameworkChecks(null, hitsDependency))[0]!.advice ?? 'none';

test.each<[string, Evidence[], RegExp]>([
  ['an unhandled event', [{ value: {} }, { isStack: true, text: "// Unhandled 'error' event" }], /Listen for errors/],
  ['another stack', [{ value: {} }, { isStack: true, text: 'KeyError' }], /^Handle the error that the log shows\. If/],
  ['no stack', [{ value: { exitCode: 1, signal: null } }], /^If the process exits on purpose/],
  ['a signal', [{ value: { signal: 'SIGKILL' } }], /^none$/],
])('the cure of an exit with %s', (_, evidence, cure) => {
  expect(adviceOf('lives', evidence)).toMatch(cure);
});

test.each<[string, Evidence, boolean, RegExp]>([
  ['errors after the fault of a dependency', { type: 'info', exchange: { status: 500 } }, true, /^Reconnect/],
  ['timeouts after it', { type: 'fail', cause: 'timeout' }, true, /^Give each call a timeout/],
  ['errors after a restart', { type: 'info', exchange: { status: 500 } }, false, /^Look for state/],
  ['conflicts', { type: 'info', exchange: { status: 409 } }, true, /^none$/],
  ['no failed request', { missing: 'late' }, true, /^none$/],
])('the cure of a failed recovery with %s', (_, line, hitsDependency, cure) => {
  expect(adviceOf('recovers', [line], hitsDependency)).toMatch(cure);
});
