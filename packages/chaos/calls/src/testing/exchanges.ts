import type { Change } from '../instruments/state/stores.ts';
import type { Exchange } from '../plan/model/exchange.ts';

export const rowOf = (table: string, before: object | undefined, after: object | undefined, id = '1'): Change => ({
  service: 'db',
  protocol: 'postgres',
  table,
  key: `(${id})`,
  before: before && JSON.stringify(before),
  after: after && JSON.stringify(after),
});

function changeOf(word: string): Change {
  const [row = '', column, from, to] = word.slice(1).split('/');
  const [table = '', id, team_id] = row.split(':');
  const cells = (value?: string) => ({ id, team_id, ...(column && { [column]: value || null }) });
  return rowOf(table, word[0] === '+' ? undefined : cells(from), word[0] === '-' ? undefined : cells(to), id);
}

/**
 * `POST /a 200 +teams:1 ~users:2/cents/9/5 -tags:3 ?posts`: the rows that a request adds, changes and removes, and a table that it reads.
 * A changed row may have a column, with its value before and after.
 */
export const exchangesOf = (...lines: readonly string[]): readonly Exchange[] =>
  lines.map((line, place) => {
    const [method = '', url = '', status, ...words] = line.split(' ');
    const changes = words.filter((word) => !word.startsWith('?')).map(changeOf);
    const endpoint = `${method} ${url.split('?')[0]}`;
    return {
      place,
      changes,
      endpoint,
      invocation: { kind: 'request', method, url, headers: {}, body: Buffer.from(line) },
      response: { status: Number(status), location: '', reportsError: false },
      isRead: method === 'GET',
      touches: words.map((word) => word.slice(1).split(':')[0]!),
      writes: changes.map(({ table }) => table),
      before: place,
      tookMs: 1,
      isAtRest: true,
      commits: 1,
      sent: [],
      calls: [],
      hasChangedFiles: false,
      hasJobs: false,
    };
  });
