import { onImport } from '../hooks/esm.ts';
import type { Library } from '../hooks/library.ts';
import type { Internal } from '../hooks/wrap.ts';
import { atReset, state } from '../pause/state.ts';
import { holdByRecords, holdQueued } from './queued.ts';
import { holders, keep } from './registry.ts';

export const VITEST_FILES = /\/node_modules\/(vitest|@vitest\/(runner|spy))\/dist\//;

const held = new Map<object, () => void>();
let isHooked = false;

export const hasVitestMocks = (): boolean => isHooked;

const nameAmong = (...names: string[]) => names.find((name) => !/^(spy|vi\.fn\(\)|Mock)$/.test(name));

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

/** Up to version 3, whose records are views of the state of tinyspy. */
function holdTinyspy({ need }: Library, mock: Internal): void {
  keep(need(mock[Symbol.for('tinyspy:spy')], 'the state of tinyspy'));
  const name = nameAmong(mock.getMockName());
  holdByRecords({
    records: mock.mock,
    queues: () => [need(queueOf(mock), 'the list of mockImplementationOnce')],
    name: () => name,
    callsOriginal: () => name !== undefined && mock.getMockImplementation() === undefined,
  });
}

/** Since version 4. */
function beforeCall({ need }: Library, name: string, records: Internal, config: Internal): void {
  if (!state.isPaused || records === undefined) return;
  if (!held.has(records)) {
    const step = holdQueued({
      records,
      queues: () => [need(config.onceMockImplementations, 'onceMockImplementations')],
      name: () => nameAmong(config.mockName, String(name)),
      callsOriginal: () => config.mockOriginal !== undefined && config.mockImplementation === undefined,
    });
    held.set(records, step);
    atReset(() => held.delete(records));
  }
  held.get(records)!();
}

export function hookVitestMocks(): void {
  const url = VITEST_FILES;
  onImport({ url, find: /^const mocks = (\/\*.*\*\/ )?new Set\(\);/m, put: '$& HOOK(mocks);' }, (library, mocks) => {
    isHooked = true;
    holders.push(() => {
      for (const mock of mocks) holdTinyspy(library, mock);
    });
  });
  const find = /^(function createMock\([\s\S]*?)(?=registerCalls\(args, state, prototypeState\);)/m;
  const put = 'const qflow = HOOK(); $1 qflow(name, state, config); qflow(name, prototypeState, prototypeConfig);';
  onImport({ url, find, put }, (library) => {
    isHooked = true;
    return beforeCall.bind(undefined, library);
  });
}
