import { type Checker, fail, inconclusive, isFaultEvent, isNodeEvent, pass } from '@qflow/checkers';
import {
  type Cluster,
  fillPlaceholders,
  placeholdersIn,
  serversOf,
  type Workload,
  type WorkloadRun,
} from '@qflow/core';
import { serviceScope } from '../http/placeholders.ts';
import { DATABASE_PARTS, databasePartsOf } from '../system/database-url.ts';
import { type Application, urlOf } from './application.ts';

const INVARIANT = 'invariant';
const BEFORE_FAULTS = 'invariant-before-faults';
const TIMEOUT_MS = 30_000;
const POLL_MS = 500;

type Exit = { readonly code: number | null; readonly summary: string };

/** The workload's part: the command also runs before the first fault, to tell whether a violation needs one. */
export const invariantOf = (application: Application): Pick<Workload, 'invariant'> =>
  application.invariant === undefined
    ? {}
    : {
        invariant: {
          isBroken: async ({ cluster }) => Boolean((await exitOf(application, cluster).catch(() => null))?.code),
          recordAtRest: (run, deadlineNs) => awaitInvariant(application, run, deadlineNs, BEFORE_FAULTS),
        },
      };

/** Runs the user's command until it exits with 0 or the deadline has passed, and records its last exit. */
export async function awaitInvariant(
  application: Application,
  { cluster, history, signal }: WorkloadRun,
  deadlineNs: number,
  event = INVARIANT,
): Promise<void> {
  if (application.invariant === undefined) return;
  const { clock } = cluster;
  for (;;) {
    const isLast = clock.nowNs() > deadlineNs;
    const exit = await exitOf(application, cluster).catch((error: Error) => ({
      code: null,
      summary: `did not start: ${error.message}`,
    }));
    if (exit.code === 0 || exit.code === null || isLast) {
      const node = serversOf(cluster)[0]!.name;
      return history.nodeEvent({ node, event, value: exit, honest: true, time: clock.nowNs() });
    }
    await clock.sleep(POLL_MS, signal);
  }
}

export async function exitOf(application: Application, cluster: Cluster): Promise<Exit> {
  const { invariant = [], hosting } = application;
  if (cluster.commands === undefined)
    throw new Error('this run has no directory for results, so it starts no commands');
  const fill = (text: string): Promise<string> => filledIn(text, application, cluster);
  const [executable = '', ...words] = await Promise.all(invariant.map(fill));
  const variables = await Promise.all(
    Object.entries(hosting.env ?? {}).map(async ([name, text]) => [name, await fill(text)]),
  );
  const program = {
    executable,
    arguments: words,
    environment: Object.fromEntries(variables),
    directory: hosting.directory,
  };
  return cluster.commands.query(program, TIMEOUT_MS, { withStdout: true });
}

/**
 * `{db}` and its parts lead past all faults. `{url}`, `{port}` and `{data}` are the server's. Other braces stay, as in SQL.
 * @param proxy the URL that stands for the server's
 */
export async function filledIn(
  text: string,
  application: Application,
  cluster: Cluster,
  proxy?: string,
): Promise<string> {
  const { services } = application;
  const values = await Promise.all(
    placeholdersIn(text, serviceScope).map(async ({ inner, name, path }) => {
      const named = services.find((service) => service.name === name);
      const [service, part] =
        named === undefined ? [services[0]!, proxy ? inner.replace(/^traffic\./, '') : inner] : [named, path ?? 'url'];
      if (part === 'inbox') return application.hosting.inboxOf?.(service.name, cluster);
      if (part === 'data') {
        return cluster.locate?.(cluster.nodes.find((node) => node.name === service.nodes[0])!).dataDirectory;
      }
      if (named !== undefined && DATABASE_PARTS.includes(part))
        return databasePartsOf(await urlOf(application, service.name, cluster)).get(part);
      if (!['url', 'address', 'host', 'port'].includes(part)) return undefined;
      const url = (service === services[0] && proxy) || (await urlOf(application, service.name, cluster));
      const { host: address, hostname: host, port } = new URL(url);
      return { url, address, host, port }[part];
    }),
  );
  return fillPlaceholders(text, serviceScope, () => values.shift() ?? undefined);
}

export const invariant = (): Checker => ({
  name: 'invariant',
  meaning: 'In the end the command of "invariant" exits with 0.',
  category: 'safety',
  advice: (evidence) =>
    evidence.some((line) => line.process === 'nemesis')
      ? 'Run it with --failure-rate 0 to see whether the load alone breaks it. If not, make changes that belong together in one transaction, or write an outbox.'
      : 'Look for a race between concurrent requests, or for a mistake in the command.',
  check({ events }) {
    const last = events.filter(isNodeEvent).findLast(({ event }) => event === INVARIANT);
    if (last === undefined) return inconclusive('the run ended before the command was run');
    const { code, summary } = last.value as Exit;
    if (code === 0) return pass();
    if (code === null) return inconclusive(`the command ${summary}`);
    const early = events.filter(isNodeEvent).find(({ event }) => event === BEFORE_FAULTS);
    const before = early?.value as Exit | undefined;
    if (before?.code) {
      const reason = `no fault was needed: before the first one, and with the load stopped, the command ${before.summary}`;
      return fail(reason, [{ ...early! }, { ...last }]);
    }
    // The log lines of a fault tell more than those of the idle end.
    const faults = events.filter((event) => isFaultEvent(event) && event.phase === 'proved').slice(0, 1);
    return fail(
      `the command ${summary}`,
      [...faults, last].map((event) => ({ ...event })),
    );
  },
});
