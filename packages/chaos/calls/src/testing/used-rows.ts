import type { UsedRow } from '../cases/data.ts';

/** A row with the key `1`, which nothing looks up, names or refers to unless `more` says so. */
export const usedRow = (table: string, cells: object, more: Partial<UsedRow> = {}): UsedRow => ({
  table,
  key: '1',
  cells: Object.fromEntries(Object.entries(cells).map(([column, cell]) => [column, String(cell)])),
  askedColumns: [],
  onlyChildBy: [],
  children: [],
  ...more,
});
