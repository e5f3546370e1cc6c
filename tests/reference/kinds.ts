import { kinds, kindsOfStart } from '../../packages/chaos/calls/src/kinds/catalogue.ts';
import { kindsOfCommands } from '../../packages/chaos/calls/src/kinds/commands.ts';
import type { Ability, Kind } from '../../packages/chaos/calls/src/kinds/kind.ts';
import { page, table } from './markdown.ts';

const lackingInTests: readonly Ability[] = ['connections', 'background', 'deployments'];

export function kindsPage(): string {
  const ofRequests = (some: readonly Kind[]): string => table(columns, some.map(rowOf));
  const needsServer = ({ needs }: Kind): boolean => needs.some((one) => lackingInTests.includes(one));
  const isShared = ({ name }: Kind): boolean => kinds.some((kind) => kind.name === name);

  return page(
    '# Kinds of case',
    'This page is printed from the catalogue of [`races` and `calls`](../races-and-calls.md). A finding of any kind fails the run, unless it is [a note](../concepts.md#level). `--quick` has no burst and no unanswered call. `leftOut` in `result.json` names each kind that could not run.',
    '## For requests',
    ofRequests(kinds.filter((kind) => !needsServer(kind))),
    'A **burst that fills a pool** has up to 64 requests, so it cannot fill a larger pool. After a deadlock, a pool of Node.js other than that of `pg` gets 65 s for its own timeout.',
    '## For a running server',
    '[`test`](../tests.md) has none of these. [Jobs and timers](../background.md) have rules of their own.',
    ofRequests(kinds.filter(needsServer)),
    'A **burst** has up to 64 requests, and any of them may fail. It goes to three endpoints, and to each that takes a second connection. Its hold lasts 2.2 s, or 6 s with `--all-cases`, so a longer timeout of the pool goes untested. Afterwards a plain request must work within a stated `promises.within`, or else 65 s.',
    'A **first use** makes other calls than later requests, as for a default row or a token. One within `login` or `setup` goes unseen. Each case takes a start, so an operation gets up to twelve, or three where a start takes over 8 s. Traffic gets three in each suite, none where a start takes over 4 s, and no races where it only loads data; `--all-cases` lifts these limits. `--quick`, `restarts: false` and a service with `url` leave first uses out.',
    '## For the first start',
    'These are `calls/start`, and `races/start`, which runs only by its full name. Starts and first uses compare no ids, nor the numbers and durations that migration tools give their runs.',
    table(columns, kindsOfStart.map(rowOf)),
    '## For commands',
    `[Commands](../background.md#test-the-commands-that-cron-runs) get ${kindsOfCommands
      .filter(isShared)
      .map(({ noun }) => noun)
      .join(', ')}, and these:`,
    table(columns, kindsOfCommands.filter((kind) => !isShared(kind)).map(rowOf)),
  );
}

const columns = ['kind', 'suite', 'case'];

const rowOf = ({ noun, suites, description }: Pick<Kind, 'noun' | 'suites' | 'description'>): readonly string[] => [
  noun,
  suites.join(', '),
  description,
];
