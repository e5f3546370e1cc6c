import { expect, test } from 'vitest';
import { recordHistory } from '../../history/record.ts';
import { overloadIn } from './application.ts';

test.each([
  [[200, 400, 600, 800, 1_000, 1_200], true],
  [[900, 900, 900, 900, 900, 900], false],
  [[5, 5, 6, 700, 1_500, 7], false],
  [[], false],
])('baseline latencies of %j ms show overload: %s', (latenciesMs, isOverloaded) => {
  const history = recordHistory();
  history.startClock({ nowNs: () => 0 });
  history.phase('baseline');
  latenciesMs.forEach((ms, process) => {
    history.operation({ process, type: 'invoke', f: 'read', value: null });
    history.operation({ process, type: 'ok', f: 'read', value: null, time: ms * 1e6 });
  });

  expect(overloadIn(history.frozen()) !== null).toBe(isOverloaded);
});
