// This folder lets cases use the mocks of a test without using them up. After `charge.mockResolvedValueOnce(paid)`, each request of a
// case gets `paid`, and so does the test's own. The tool hears the name of each mock, since cases do not test the real thing.
import { callers, isOfProject } from '../hooks/callers.ts';
import type { Internal } from '../hooks/wrap.ts';
import { atReset, serving } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';
import { shortPath } from '../tool/settings.ts';

/** A silenced logger leaves nothing untested. */
const LOGGING = /(^|\.)(log|trace|debug|verbose|info|warn|error)$/;

/** A tried fix must not hold a lock over a mock, so the tool needs the times of more calls than the first. */
const MOST_REPORTS = 10;

/** Each prepares the mocks of one library for a case. */
export const holders: (() => void)[] = [];

const uses = new Map<unknown, Map<object, number>>();
const reported = new Map<string, number>();

export function holdMocks(): void {
  uses.clear();
  reported.clear();
  for (const hold of holders) hold();
}

/** The number of times that the present request has used this mock. */
export const usesOf = (mock: object): number => uses.get(serving.getStore())?.get(mock) ?? 0;

/** Returns the number of earlier uses by the present request. */
export function countUse(mock: object): number {
  const [request, earlier] = [serving.getStore(), usesOf(mock)];
  uses.set(request, (uses.get(request) ?? new Map()).set(mock, earlier + 1));
  return earlier;
}

export function reportMock(name: string, kind: 'mock' | 'limit' = 'mock'): void {
  const count = reported.get(name) ?? 0;
  if (count < MOST_REPORTS && !LOGGING.test(name)) tell('replaced', { kind, name });
  reported.set(name, count + 1);
}

/** A mock without a name is told by the property through which it is called, and by its caller. */
export function reportCall(name: string | undefined): void {
  const called = name || /\[as (?!push|invoke)(\w+)\]/.exec(new Error().stack!.split('\n', 8).join())?.[1];
  if (called !== undefined && LOGGING.test(called)) return;
  const file = callers(30).find(isOfProject)?.replace('file://', '');
  reportMock(`${called ?? 'a function'}${file === undefined ? '' : ` in ${shortPath(file)}`}`);
}

export function refill(list: unknown[], items: readonly unknown[]): void {
  list.length = 0;
  Object.assign(list, items);
}

/** Puts the values and lists of a record back at the reset. */
export function keep(record: Internal): void {
  for (const [name, { value, writable }] of Object.entries(Object.getOwnPropertyDescriptors(record))) {
    const items = Array.isArray(value) ? [...value] : undefined;
    atReset(() => {
      if (items !== undefined) refill(value, items);
      if (writable) record[name] = value;
    });
  }
}
