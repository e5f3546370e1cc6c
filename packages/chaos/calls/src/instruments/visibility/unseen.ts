import { type Checker, inconclusive, pass } from '@qflow/checkers';
import { valuesOfEvents } from '@qflow/core';
import type { Gap } from '../state/stores.ts';
import { NO_PROXY } from '../trace/unscheduled.ts';

/** The reasons why turns of bytes give no verdict. */
const untestedReasons = {
  unsteady: 'their turns do not repeat with each request',
  'not-shown': 'no read shows their effect',
  'not-rewound': 'their effect cannot be rewound',
};

/** A write that no case can hold, fail or compare. */
export type Unseen = { readonly operation: string } & (
  | { readonly cause: 'no-change'; readonly files: readonly string[] }
  | Gap
  | { readonly cause: 'sqlite'; readonly file: string }
  | {
      readonly cause: 'undecoded';
      readonly service: string;
      readonly why: string;
      readonly untestedReason?: keyof typeof untestedReasons;
    }
  | { readonly cause: 'unconsumed'; readonly route: string; readonly call: string; readonly delayedIn?: string }
  | { readonly cause: 'past-proxies'; readonly service: string; readonly table: string }
  | { readonly cause: 'late'; readonly call: string; readonly table: string; readonly afterMs: number }
);

export const UNSEEN_EVENT = 'case-unseen';

export function describeUnseen(unseen: Unseen): string {
  const { operation } = unseen;
  const orIgnore = (name: string): string => `"ignore: [${name}]" leaves it untested`;
  switch (unseen.cause) {
    case 'no-change': {
      const hint =
        unseen.files.length === 0
          ? NO_PROXY
          : `it writes ${unseen.files.join(', ')} in {data}, and files pass no proxy`;
      return `${operation} is acknowledged, and changes nothing in sight; ${hint}. Name its store under "services", or say "stores: false" if it stores nothing`;
    }
    case 'unread':
      return `${operation} writes to ${unseen.service}, and no read shows that. Its data is not compared: ${unseen.why}`;
    case 'late-store':
      return `${operation} writes to ${unseen.service}, which showed only at its first call that it is a store, so its earlier data is unknown. Use a preset, or give its address as a URL with its scheme; ${orIgnore(unseen.service)}`;
    case 'unread-part':
      return `${operation} writes to ${unseen.part} in ${unseen.service}, and that data is not compared. Keep it in a plain table for the test; its table under "ignore" leaves it untested`;
    case 'sqlite':
      return `${operation} writes to the SQLite file ${unseen.file}, which passes no proxy. Use PostgreSQL or MySQL for the test; ${orIgnore(unseen.file)}`;
    case 'undecoded':
      return `the calls of ${operation} to ${unseen.service} give no verdict, since ${unseen.untestedReason ? `${untestedReasons[unseen.untestedReason]}, and ` : ''}${unseen.why}; ${orIgnore(unseen.service)}`;
    case 'unconsumed':
      if (unseen.delayedIn !== undefined)
        return `the queue ${unseen.delayedIn} delays the message of "${unseen.call}" in ${operation} until each case has ended. Shorten its x-message-ttl for the test; ${orIgnore(unseen.route)}`;
      return `no consumer gets the message of "${unseen.call}" in ${operation}, so its loss would not show. Name the consumer under "services"; ${orIgnore(unseen.route)}`;
    case 'past-proxies':
      return `${operation} changes ${unseen.table} in ${unseen.service} without a call that a proxy sees. Give every address of that store as {${unseen.service}}; ${orIgnore(unseen.table)}`;
    case 'late':
      return `"${unseen.call}" comes ${(unseen.afterMs / 1_000).toFixed(1)} s after the response to ${operation}, when each case has ended. Let "becomes" wait for its result, or shorten the delay for the test; ${orIgnore(unseen.table)}`;
  }
}

export const writesSeen: Checker = {
  name: 'writes-seen',
  meaning: 'Every write of the operation passes a proxy in time, and its effect can be compared.',
  check(history) {
    const all = valuesOfEvents<Unseen>(history, UNSEEN_EVENT).map(describeUnseen);
    return all.length === 0 ? pass() : inconclusive([...new Set(all)].join('. Also: '));
  },
};
