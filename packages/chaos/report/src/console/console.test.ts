import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { resultSchema } from '@qflow/core';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { consoleReporter } from './console.ts';
import { idle, next, statusLine } from './status.ts';
import { summary } from './summary.ts';
import { fit, widthOf, wrap } from './width.ts';

const folder = new URL('../../fixtures/', import.meta.url);
const fixture = resultSchema.parse(JSON.parse(readFileSync(new URL('result.json', folder), 'utf8')));
const id = 'nodes/leader-failure';

function recorded(columns: number | undefined, colors = false) {
  const written: string[] = [];
  const reporter = consoleReporter({ write: (text) => written.push(text), columns: () => columns, colors });
  return { reporter, text: () => written.join('') };
}

test('writes one line for each change where there is no terminal', () => {
  const { reporter, text } = recorded(undefined);

  reporter.onProgress?.({ kind: 'experiment-started', id, position: 1, of: 3 });
  reporter.onProgress?.({ kind: 'phase', id, phase: 'harm', leftMs: 12_000 });
  reporter.onProgress?.({ kind: 'fault', id, description: 'SIGKILL to n3', stage: 'proved' });
  reporter.onProgress?.({ kind: 'load', id, operationsPerSecond: 50, failing: 0, leftMs: 11_000 });

  expect(text()).toBe(`${id}: started, 1 of 3\n${id}: faults, 12 s left\n${id}: SIGKILL to n3: verified\n`);
});

test('a log of verdicts gets a failure at once, and the status only after a silent minute', () => {
  const now = vi.spyOn(Date, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const written: string[] = [];
  const reporter = consoleReporter({
    write: (text) => written.push(text),
    columns: () => undefined,
    colors: false,
    lines: 'verdicts',
  });

  reporter.onProgress?.({ kind: 'experiment-started', id, position: 1, of: 3 });
  now.mockReturnValue(60_000);
  for (const phase of ['baseline', 'harm']) reporter.onProgress?.({ kind: 'phase', id, phase, leftMs: null });
  reporter.onProgress?.({ kind: 'cut', id, reason: 'n1 has exited' });

  expect(written).toEqual([`[1/3] ${id} · baseline\n`, `${id}: cut short, and healing: n1 has exited\n`]);
});

test('repaints one line on a terminal, and leaves no trace of it before other lines', () => {
  const { reporter, text } = recorded(100);

  reporter.onProgress?.({ kind: 'experiment-started', id, position: 1, of: 3 });
  reporter.onProgress?.({ kind: 'load', id, operationsPerSecond: 49.6, failing: 2, leftMs: 10_400 });
  reporter.note('Stopping.');

  expect(text().split('\u001b[2K').at(-2)).toContain(`[1/3] ${id} · 50 op/s · 2 failing · 11 s left`);
  expect(text().endsWith('\r\u001b[2KStopping.\n')).toBe(true);
});

test('shows a fault until it is healed', () => {
  const started = next(idle, { kind: 'fault', id, description: 'pause n2', stage: 'injected' });
  const proved = next(started, { kind: 'fault', id, description: 'pause n2', stage: 'proved' });

  expect(proved.faults).toEqual(['pause n2']);
  expect(next(proved, { kind: 'fault', id, description: 'pause n2', stage: 'healed' }).faults).toEqual([]);
});

test('the summary reads as its golden file, and in colours says the same', async () => {
  const plain = summary(fixture, { width: 110, colors: false });

  await expect(plain).toMatchFileSnapshot(new URL('summary.golden.txt', folder).pathname);
  expect(stripVTControlCharacters(summary(fixture, { width: 110, colors: true }))).toBe(plain);
});

test('reasons are whole where there is no terminal', () => {
  const text = summary(fixture, { width: undefined, colors: false });

  expect(text).toContain(fixture.nodeFailure.details[1]!.reason);
});

test('a pass takes one short line', () => {
  const { reporter, text } = recorded(undefined);
  reporter.onExperimentEnd?.(fixture.nodeFailure.details[0]!);

  expect(text()).toMatch(/^pass nodes\/leader-failure: \d checks, 2 faults\n$/);
});

test.each([60, 80])('reasons stand whole below their rows on a terminal of %d columns', (width) => {
  const [table = ''] = summary(fixture, { width, colors: false }).split('\n\n');
  const words = table.replace(/\s+/g, ' ');

  for (const { reason } of fixture.nodeFailure.details.filter(({ verdict }) => verdict !== 'pass')) {
    expect(words).toContain(reason);
  }
  expect(table).not.toContain('…');
});

test('no line is wider than the terminal', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 24, max: 160 }), (width) => {
      for (const line of summary(fixture, { width, colors: false }).split('\n')) {
        expect(widthOf(line)).toBeLessThanOrEqual(width);
      }
    }),
  );
});

test('the status line keeps within its width and carries no control character, whatever a node is called', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), fc.integer({ min: 1, max: 80 }), (text, width) => {
      const status = next(idle, { kind: 'fault', id, description: `\u001b[31m${text}`, stage: 'injected' });
      const line = statusLine(status, width);

      expect(widthOf(line)).toBeLessThanOrEqual(width);
      expect(line).not.toMatch(/\p{Cc}/u);
    }),
  );
});

test('a joined emoji takes two columns, and a half-width katakana one', () => {
  expect([widthOf('👨‍👩‍👧'), widthOf('ｱｲｳｴ')]).toEqual([2, 4]);
});

test('wrapping loses no character but spaces', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.integer({ min: 2, max: 40 }), (text, width) => {
      expect(wrap(text, width).join('').replace(/\s/g, '')).toBe(fit(text, 1_000_000).replace(/\s/g, ''));
    }),
  );
});

test.each([
  [4, '2 faults met by 8 calls'],
  [null, '2 faults during 9 requests'],
])('a pass under faults on a dependency, with %s calls each, says "%s"', (calls, words) => {
  const passed = fixture.nodeFailure.details[0]!;
  const faults = passed.faults.map((fault) => ({ ...fault, calls }));
  const detail = { ...passed, faults, underFaults: { requests: 9, byFault: [] } };
  const result = { ...fixture, nodeFailure: { ...fixture.nodeFailure, details: [detail] } };

  expect(summary(result, { width: undefined, colors: false })).toContain(words);
});

test('a pass says how many requests met its faults, and the summary what they got', () => {
  const responses = [
    { operation: 'read', response: '404', count: 6 },
    { operation: 'read', response: '200', count: 1 },
    { operation: 'write', response: 'timeout', count: 2 },
  ];
  const detail = {
    ...fixture.nodeFailure.details[0]!,
    checks: [{ name: 'lives', verdict: 'pass' as const, evidence: [] }],
    underFaults: { requests: 9, byFault: [{ fault: 'kill db', responses }] },
  };
  const result = { ...fixture, nodeFailure: { ...fixture.nodeFailure, details: [detail] } };
  const text = summary(result, { width: undefined, colors: false });

  expect(text).toContain('1 check, 2 faults met by 9 requests');
  expect(text).toContain(`${id}: kill db: read 404 ×6, 200 ×1; write timeout ×2`);
});

test.each([undefined, 200, 60])('a reason for not running is printed once, with %s columns', (columns) => {
  const { reporter, text } = recorded(columns);
  const blocked = fixture.networkPartition.details.find(({ verdict }) => verdict === 'not-runnable')!;
  const details = ['network/one', 'network/two'].map((name) => ({ ...blocked, id: name, reason: 'No FUSE.' }));

  for (const detail of details) reporter.onExperimentEnd?.(detail);
  reporter.onRunEnd?.({ ...fixture, networkPartition: { ...fixture.networkPartition, details } });

  expect(text().match(/No FUSE/g)).toHaveLength(1);
  expect(text()).toContain('not-runnable: network/one, network/two\n  No FUSE.\n');
});
