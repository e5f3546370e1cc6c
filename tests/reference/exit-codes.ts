import { endings } from '../../packages/chaos/runner/src/terminal/exit-codes.ts';
import { table } from './markdown.ts';

export const exitCodesTable = (): string =>
  table(
    ['code', 'means', 'what to do'],
    endings.map(({ code, means, next }) => [code, means, next]),
  );
