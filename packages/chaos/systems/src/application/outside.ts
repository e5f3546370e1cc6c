import { type Checker, fail, pass } from '@qflow/checkers';
import { type Cluster, type UnnamedAddress, valuesOfEvents, type WorkloadRun } from '@qflow/core';
import { type Explained, explainMiss, lineFor, nameOfAddress, ruleFor } from '@qflow/outside';
import type { Application } from './application.ts';

const EVENT = 'outside-warning';
const MOST_NAMED = 5;

/** Without the addresses that the description expects to be refused. */
export async function unnamedIn({ requests }: Application, cluster: Cluster): Promise<readonly UnnamedAddress[]> {
  const all = (await cluster.egress?.unnamed()) ?? [];
  return all.filter(({ host, port }) => !ruleFor(requests.outside ?? [], host, port)?.refuses);
}

export function explainUnnamed({ requests, hosting }: Application, address: UnnamedAddress): Explained {
  const name = nameOfAddress(address);
  const node = hosting.tests && address.node === hosting.target.services?.[0]?.nodes[0] ? 'a test' : address.node;
  if (address.host.startsWith('/'))
    return {
      why: `${node} connects to the Unix socket ${address.host}, which is no part of the run, so the run refuses that${requests.outside ? '' : ' once it repeats requests'}`,
      fix: 'Start that server under "services", and give the application its address. To repeat those calls for real, write "allowOutsideCalls: true".',
    };
  const add = hosting.target.compose
    ? 'Add a mock to the Compose file, with that name as its network alias'
    : `Add under "outside": ${lineFor(address)}`;
  if (requests.outside !== undefined)
    return {
      why: `the connection of ${node} to ${name} was refused, since "outside" does not name it`,
      fix: `${add}. If the application does without it, write "${name}: refuse".`,
    };
  if (hosting.refusesOutside)
    return {
      why: `${node} connects to ${name}, which the file does not name, so the run refuses that once it repeats requests`,
      fix: `${add}. To repeat those calls for real, write "allowOutsideCalls: true".`,
    };
  return {
    why: `${node} connects to ${name}, which the file does not name, so cases repeat its calls for real and do not test them`,
    fix: `${add}${hosting.target.compose ? ', and write "outside: {}"' : ''}.`,
  };
}

async function unguardedIn(cluster: Cluster): Promise<readonly string[]> {
  const all = (await cluster.egress?.unguarded()) ?? [];
  return all.map(
    ({ node, program, why }) =>
      `nothing can refuse the outside calls of ${program} in ${node}: no adapter for Node.js or Python covers it, and ${why}`,
  );
}

/** The reason why no request may be repeated, or null. */
export async function whyUnguarded({ requests, hosting }: Application, cluster: Cluster): Promise<string | null> {
  const [first] = !hosting.refusesOutside || requests.allowOutsideCalls ? [] : await unguardedIn(cluster);
  return first === undefined
    ? null
    : `${first}. Run it as a process on Linux with user namespaces and nft, or from a Compose file, or consent to many real calls with "allowOutsideCalls: true"`;
}

/** All that the deployment has dialled so far without a proper answer. */
export async function warningsOf(application: Application, cluster: Cluster): Promise<readonly string[]> {
  const { hosting, requests } = application;
  const explained = [
    ...(await unnamedIn(application, cluster)).map((one) => explainUnnamed(application, one)),
    ...(hosting.outsideOf?.(cluster)?.misses.since(0) ?? []).map(explainMiss),
  ];
  const unguarded = requests.allowOutsideCalls ? await unguardedIn(cluster) : [];
  return [
    ...new Set([
      ...explained.map(({ why, fix }) => `${why}. ${fix}`),
      ...unguarded.map((why) => `${why}. Its calls are real.`),
    ]),
  ];
}

/** For the first requests of a deployment. A refused connection is the likely cause of their problem. */
export async function withinOutside(
  application: Application,
  cluster: Cluster,
  whyUnfit: () => Promise<string | null>,
): Promise<string | null> {
  const problem = (await whyUnguarded(application, cluster)) ?? (await whyUnfit());
  if (problem === null || !application.hosting.refusesOutside) return problem;
  return [problem, ...(await warningsOf(application, cluster)).slice(0, 1)].join('. Also, ');
}

export function recordWarnings(
  { cluster, history }: Pick<WorkloadRun, 'cluster' | 'history'>,
  warnings: readonly string[],
): void {
  for (const value of warnings)
    history.nodeEvent({ node: cluster.nodes[0]!.name, event: EVENT, value, honest: true, time: cluster.clock.nowNs() });
}

export const outsideNamed: Checker = {
  name: 'outside-named',
  meaning: 'The file names each address that the application dials, and each outside call has an answer.',
  onlyWarns: true,
  isFinalOnceFailed: true,
  advice: () => 'Give each host a stub, a recording or a mock, as docs/testing/outside.md shows.',
  check(history) {
    const all = [...new Set(valuesOfEvents<string>(history, EVENT))];
    const more = all.length > MOST_NAMED ? ` The history has ${all.length - MOST_NAMED} more.` : '';
    const reason = `${all.slice(0, MOST_NAMED).join(' Also, ')}${more}`.replace(/\.$/, '');
    return all.length === 0 ? pass() : fail(reason, []);
  },
};
