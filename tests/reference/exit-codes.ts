import { endings } from '../../packages/chaos/runner/src/terminal/exit-codes.ts';
import { page, table } from './markdown.ts';

export const exitCodesPage = (): string =>
  page(
    '# Exit codes',
    'How `qflow-chaos run` ends. Where several codes apply, the first of these wins: a signal, 5, 4, 1, 3.',
    table(
      ['code', 'means', 'what to do'],
      endings.map(({ code, means, next }) => [code, means, next]),
    ),
    '`halt` ends with 5 when a run or its faults are left, and `resume` with 4 while the halt of root holds. `halt --check` ends with 4 while runs are halted, and `recover --check` with 5 while something is left. `doctor` ends with 3 where the environment does not run.',
  );
