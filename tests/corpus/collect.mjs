// Writes the records of each case into the folder that QFLOW_CORPUS names. README.md tells how to load it into a run of tests.
import { AsyncLocalStorage } from 'node:async_hooks';
import { channel, subscribe } from 'node:diagnostics_channel';
import { appendFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** They hold paths of the machine or payload, and the judge reads none of them. */
const LEFT_OUT = new Set(['comment', 'http', 'lockNames', 'cause', 'spellings']);
const IN_TEMPORARY_FOLDER = new RegExp(`${tmpdir()}/[\\w./-]+`, 'g');

function plain(key, value) {
  if (LEFT_OUT.has(key)) return undefined;
  if (key === 'frames') return [];
  if (typeof value === 'string') return value.replaceAll(IN_TEMPORARY_FOLDER, 'FILE');
  const given = key === 'times' && typeof value === 'function' ? value() : value;
  return given instanceof Map ? { $map: [...given] } : given;
}

const current = new AsyncLocalStorage();
channel('qflow-chaos:case-begins').bindStore(current, ({ kind, subject }) => ({ kind, subject, looks: [] }));
subscribe('qflow-chaos:record', (look) => current.getStore()?.looks.push(look));
subscribe('qflow-chaos:case-ends', ({ name, outcome }) => {
  const { kind, subject, looks } = current.getStore() ?? {};
  if (kind === undefined) return;
  // A simulated application runs inside its test, whose suite has the bug and its twin. A real one has endpoints of its own.
  const test = globalThis.__vitest_worker__?.current;
  const hasTwin = test?.suite?.tasks.some((one) => /\btwin\b/.test(one.name));
  const source = test ? hasTwin && test.suite.name : subject?.name;
  const verdictOf = ({ record, violations }) =>
    [record.of, ...violations.map(({ rule, excuse }) => [rule, excuse])].join(' ');
  const distinct = [...new Map(looks.map((look) => [verdictOf(look), look.record]))];
  const line = { kind, source, run: `${process.pid} ${test?.id}`, name, outcome, looks: distinct };
  appendFileSync(join(process.env.QFLOW_CORPUS, `${process.pid}.jsonl`), `${JSON.stringify(line, plain)}\n`);
});
