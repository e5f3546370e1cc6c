import type { CallControl, CallProbe, CallTraffic } from '../cluster/calls.ts';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import type { CallRule } from '../cluster/link-rule.ts';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault, Proof } from './fault.ts';
import { control } from './fault-options.ts';

interface CallFaultParts {
  readonly data: Fault['data'] & Pick<Fault, 'nodes'>;
  readonly rule: CallRule;
  /** For reports, as in `responses lost`. */
  readonly wording: string;
  /** The name of the dependency follows it. */
  readonly action: string;
  shows(probe: CallProbe): boolean;
}

const HIT_WITHIN_MS = 5_000;
const POLL_MS = 50;

/** A rule on the links from all callers to a dependency. It is verified by a probe, and by a real call that it has hit. */
export function callFault({ data, rule, wording, action, shows }: CallFaultParts): Fault {
  const capability = `links.${rule.kind}`;
  return {
    name: data.kind,
    wording: { cluster: wording },
    data,
    safe: true,
    needs: [capability],
    nodes: data.nodes,
    describe: () => `${action} ${describeSelection(data.nodes)}`,
    // Links between services take no node from its quorum.
    cuts: () => [],

    async inject(cluster, victims, healing) {
      const links = control(cluster, 'links');
      const on = (await trafficTo(cluster, victims)).map(({ from, to }) => ({ from, to }));
      if (on.length === 0) throw new Error(`no service calls ${victims.map(({ name }) => name).join(', ')}`);
      const id = links.newRuleId();
      const process = links.holder(rule.kind);
      await healing.register({ undo: 'lift', harm: capability, on: id, ...(process && { process }) });
      await links.apply({ id, rule, links: on, seed: cluster.random.between(0, 2 ** 31 - 1) });
      return id;
    },

    async prove(cluster, victims): Promise<Proof> {
      const probes = await probeAll(cluster, victims);
      const missed = probes.find((probe) => !shows(probe));
      if (missed !== undefined) return { proved: false, reason: describeProbe(missed) };
      // A closed port sees no calls.
      const reason = rule.kind === 'refuse' ? null : await whyNoCallIsHit(cluster, victims, rule);
      return reason === null ? { proved: true, evidence: { probes } } : { proved: false, reason };
    },

    async proveHealed(cluster, victims, id): Promise<Proof> {
      const probes = await probeAll(cluster, victims);
      const rules = await control(cluster, 'links').rules();
      if (rules.some((applied) => applied.id === id)) return { proved: false, reason: `${id} is still on its links` };
      const underOtherFaults = rules.flatMap(({ links }) => links.flatMap(({ from, to }) => [from, to]));
      const failed = probes.find(
        ({ to, status, isComplete }) => !(status === 200 && isComplete) && !underOtherFaults.includes(to),
      );
      return failed ? { proved: false, reason: describeProbe(failed) } : { proved: true, evidence: { probes } };
    },
  };
}

function callsOf(cluster: Cluster): CallControl {
  const { calls } = control(cluster, 'links');
  if (calls === undefined) throw new Error('these links cannot tell requests from responses');
  return calls;
}

async function trafficTo(cluster: Cluster, victims: readonly ClusterNode[]): Promise<readonly CallTraffic[]> {
  return (await callsOf(cluster).traffic()).filter(({ to }) => victims.some(({ name }) => name === to));
}

async function probeAll(cluster: Cluster, victims: readonly ClusterNode[]) {
  const links = await trafficTo(cluster, victims);
  return Promise.all(links.map(async ({ from, to }) => ({ from, to, ...(await callsOf(cluster).probe(from, to)) })));
}

function describeProbe({ from, to, status, isComplete }: CallProbe & Pick<CallTraffic, 'from' | 'to'>): string {
  const response = status === null ? 'no response' : `${isComplete ? 'a complete' : 'a partial'} ${status} response`;
  return `a probe from ${from} to ${to} got ${response}`;
}

const opaqueNames: Partial<Record<string, string>> = { http2: 'HTTP/2', tls: 'TLS', unknown: 'an unknown protocol' };

/** A hit of an earlier injection counts too: a circuit breaker may have been open ever since. */
async function whyNoCallIsHit(cluster: Cluster, victims: readonly ClusterNode[], { kind }: CallRule) {
  const deadlineNs = cluster.clock.nowNs() + HIT_WITHIN_MS * 1e6;
  for (;;) {
    const links = await trafficTo(cluster, victims);
    if (links.some(({ hitBy }) => hitBy.includes(kind))) return null;
    const used = links.find(({ protocol }) => protocol === 'http') ?? links.find(({ protocol }) => protocol !== null);
    if (kind !== 'response-loss' && used?.protocol && used.protocol !== 'http') {
      return `${used.from} calls ${used.to} over ${opaqueNames[used.protocol] ?? `the ${used.protocol} protocol`}, and this fault needs HTTP/1 without TLS`;
    }
    if (cluster.clock.nowNs() >= deadlineNs) {
      const missing = kind === 'http-truncation' ? 'no response had a body' : 'no call was hit';
      return used === undefined ? 'its links have carried no byte' : `${missing} within ${HIT_WITHIN_MS} ms`;
    }
    await cluster.clock.sleep(POLL_MS);
  }
}
