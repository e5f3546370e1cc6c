import { onLoad } from '../hooks/commonjs.ts';
import type { Internal } from '../hooks/wrap.ts';
import { holdByRecords } from './queued.ts';
import { holders } from './registry.ts';

const mocks = new Map<Internal, () => unknown[][]>();
const spies = new WeakMap<object, { readonly name: string; readonly original: unknown }>();

/** A mock keeps the whole sandbox of its file in memory. */
export const forgetJestMocks = (): void => mocks.clear();

export function hookJestMocks(): void {
  onLoad(/^jest-mock\/build\/index\.js$/, (module, { wrap, need }) => {
    const { prototype } = need(module.exports.ModuleMocker, 'ModuleMocker');
    need(prototype._ensureMockConfig, '_ensureMockConfig');
    wrap(prototype, '_makeComponent', (make, args, mocker) => {
      const mock = make(...args);
      if (args[0].type !== 'function') return mock;
      mocks.set(mock, () => {
        const { specificReturnValues = [], specificMockImpls } = mocker._ensureMockConfig(mock);
        return [specificReturnValues, need(specificMockImpls, 'specificMockImpls')];
      });
      return mock;
    });
    wrap(prototype, 'spyOn', (spyOn, args) => {
      const known = mocks.size;
      const spy = spyOn(...args);
      if (mocks.size > known) spies.set(spy, { name: String(args[1]), original: spy.getMockImplementation?.() });
      return spy;
    });
  });

  holders.push(() => {
    for (const [mock, queues] of mocks) {
      const spy = spies.get(mock);
      holdByRecords({
        records: mock.mock,
        queues,
        name: () => [mock.getMockName(), spy?.name ?? mock.name].find((one) => !/^jest\.fn|mockConstructor/.test(one)),
        callsOriginal: () => spy !== undefined && spy.original === mock.getMockImplementation(),
      });
    }
  });
}
