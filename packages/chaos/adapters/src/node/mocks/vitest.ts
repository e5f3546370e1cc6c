import { onImport } from '../hooks/esm.ts';
import { type Internal, wrapped } from '../hooks/wrap.ts';
import { holdQueued } from './queued.ts';
import { holders, keep } from './registry.ts';

export const VITEST_FILES = /\/node_modules\/(vitest|@vitest\/(runner|spy))\/dist\//;

const UNNAMED = /^(spy|vi\.fn\(\)|Mock)$/;

const spies = new WeakSet<object>();
let mocks: Set<Internal> | undefined;

export const vitestMocks = () => mocks;

/** The list lies in a closure, and shows only as the receiver of `push`. */
function queueOf(mock: Internal): unknown[] | undefined {
  const { push } = Array.prototype;
  let queue: unknown[] | undefined;
  Array.prototype.push = function () {
    queue = this;
    return 0;
  };
  try {
    mock.mockImplementationOnce(() => {});
  } finally {
    Array.prototype.push = push;
  }
  return queue;
}

export function hookVitestMocks(): void {
  const find = /^const (REGISTERED_MOCKS|mocks) = (?:\/\*.*\*\/ )?new Set\(\);/m;
  onImport({ url: VITEST_FILES, find, put: '$& HOOK($1);' }, ({ need }, all: Set<Internal>) => {
    mocks = all;
    holders.push(() => {
      for (const one of all) {
        const mock = typeof one === 'function' ? one : one.deref();
        if (mock === undefined) continue;
        // Up to version 3, the records are views of the state of tinyspy.
        keep(mock[Symbol.for('tinyspy:spy')] ?? {});
        const name = UNNAMED.test(mock.getMockName()) ? undefined : mock.getMockName();
        holdQueued({
          records: mock.mock,
          queues: () => [need(queueOf(mock), 'the list of mockImplementationOnce')],
          name: () => name,
          callsOriginal: () => spies.has(mock) && mock.getMockImplementation() === undefined,
        });
      }
    });
  });
  onImport({ url: VITEST_FILES, find: /^function spyOn\(/m, put: 'spyOn = HOOK(spyOn); $&' }, (_, spyOn) =>
    wrapped(spyOn, (call, args) => {
      const spy = call(...args);
      spies.add(spy);
      return spy;
    }),
  );
}
