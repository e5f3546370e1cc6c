import { expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { registeredTarget } from './chosen-target.ts';

test.each(['nodes/leader-failure', 'storage/power-failure'])('a target may not repeat the built-in name %s', (name) => {
  const builtIn = catalogues();
  const { target, experiments } = registeredTarget('etcd', builtIn);
  const system = { target, experiments: [{ ...experiments[0]!, name }] };
  const registry = builtIn.registry.with({ name: 'mine', targets: { mine: () => system } });

  expect(() => registeredTarget('mine', { ...builtIn, registry })).toThrow(
    `repeats the experiment "${name}"; rename it`,
  );
});

test('no built-in target repeats a name', () => {
  const builtIn = catalogues();

  for (const name of builtIn.registry.targets.names) expect(() => registeredTarget(name, builtIn), name).not.toThrow();
});
