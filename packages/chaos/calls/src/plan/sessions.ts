import { looksRandom } from '@qflow/host/secrets';
import { traitsOf } from '@qflow/protocols';
import { firstTimeIn, Times, withTokens } from '../instruments/effects/generated.ts';
import { jsonIn } from '../instruments/http/message.ts';
import { type Change, lastRowOf } from '../instruments/state/stores.ts';
import type { Exchange } from './model/exchange.ts';

// Finds the tables of login sessions by their use. Their rows expire, and hold a random token by which a caller is known.
//
// `POST /login` adds a row with the token `k3v9…` and a time of next week, and its response sets a cookie with that token. So the table
// holds sessions, whatever it is called. So does one whose new token later requests send in a header.

export type Seen = Pick<Exchange, 'changes'> & Partial<Pick<Exchange, 'invocation' | 'cookies'>>;

const LEAST_TOKEN = 16;
/** These headers quote an address, which may have any id in it. */
const ADDRESSES = ['referer', 'origin', 'host'];

const headersOf = ({ invocation }: Seen): string =>
  Object.entries(invocation?.headers ?? {})
    .flatMap(([name, value]) => (ADDRESSES.includes(name) ? [] : value))
    .join('\n');

function liesAhead(cell: string): boolean {
  return firstTimeIn(withTokens(cell.slice(0, 60), { times: new Times() })) > Date.now();
}

/** None unless the row expires. */
function tokensIn(change: Change): readonly string[] {
  if (!traitsOf(change.protocol).hasTransactions) return [];
  const values = Object.values(Object(jsonIn(lastRowOf(change))));
  const cells = values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value)));
  const tokens = cells.filter((cell) => cell.length >= LEAST_TOKEN && !/\s/.test(cell) && looksRandom(cell));
  return tokens.length > 0 && cells.some(liesAhead) ? tokens : [];
}

export function sessionsIn(exchanges: readonly Seen[]): readonly string[] {
  const presented = [...new Set(exchanges.map(headersOf))].join('\n');
  const tables = exchanges.flatMap((exchange) => {
    const cookies = `${exchange.cookies} ${exchange.invocation?.headers.cookie}`;
    // A header may also name a tenant by the key of its row.
    const isPresented = (token: string, { before, key }: Change): boolean =>
      before === undefined && !key.includes(token) && !headersOf(exchange).includes(token) && presented.includes(token);
    return exchange.changes.flatMap((change) =>
      tokensIn(change).some((token) => cookies.includes(token) || isPresented(token, change)) ? change.table : [],
    );
  });
  return [...new Set(tables)];
}
