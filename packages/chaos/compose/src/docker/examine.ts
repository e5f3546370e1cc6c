import type { LinkRule } from '@qflow/core';
import { agentCommand, PROXY_GROUP, rulesetOf, sidecarSession } from '@qflow/environments/containers';
import { openEngine } from '@qflow/host/programs';
import { sidecarImage } from './image.ts';
import { startKeeper } from './keeper.ts';
import { helperRun, sidecarOptions } from './labels.ts';
import { newDeploymentId } from './site.ts';
import { sweep } from './sweep/sweep.ts';

const PEER = '127.0.0.2';
const topology = { nodes: [], locate: () => ({ incarnation: '', addresses: [{ network: '', address: PEER }] }) };

/** Each needs another part of the kernel. All faults of the relay need the same. */
const trials: readonly (readonly [what: string, rule: LinkRule, neededFor: string[]])[] = [
  ['partitions (nftables)', { kind: 'cut' }, ['docker']],
  ['resets (nftables reject)', { kind: 'reset' }, ['docker']],
  ['packet loss (nftables numgen)', { kind: 'packet-loss', share: 0.5, retransmitMs: 200 }, []],
  ['latency, bandwidth, stalls and lost responses (VXLAN, tc)', { kind: 'stall' }, []],
];

/** Tries each part that a run needs, in containers of its own. Builds the sidecar image if it is missing. */
export async function examineDocker(named: string | undefined) {
  const findings: { what: string; why: string | null; neededFor: string[] }[] = [];
  async function attempt<Result>(what: string, work: Promise<Result>, neededFor = ['docker']) {
    const why = await work.then(
      () => null,
      ({ message }: Error) => message,
    );
    findings.push({ what, why, neededFor });
    return why === null ? work : undefined;
  }

  const engine = await attempt('a Docker engine', openEngine());
  if (engine === undefined) return findings;
  await attempt('the Compose plugin', engine.run(['compose', 'version']));
  const image = await attempt('the sidecar image', sidecarImage(engine, named));
  if (image === undefined) return findings;
  const deployment = { id: newDeploymentId(), engine, image };
  const keeper = await attempt("a keeper container with the engine's socket", startKeeper(deployment, deployment.id));
  const options = [...sidecarOptions, `--user=0:${PROXY_GROUP}`];
  const sidecar = sidecarSession(engine.spawn(helperRun(deployment, 'sidecar', options, agentCommand)));
  if (await attempt('a sidecar with nftables', sidecar.call('start'))) {
    for (const [what, rule, neededFor] of trials) {
      const applied = { id: 'trial', rule, links: [{ from: 'peer', to: 'self' }], seed: 1 };
      await attempt(what, sidecar.call('configure', rulesetOf('self', [applied], topology, ['peer'])), neededFor);
    }
    const route = { from: 'self', to: 'peer', addresses: [PEER], ports: [1], isTapped: false };
    await attempt(
      'races, faults at calls and HTTP faults (nftables redirect)',
      sidecar.call('route', [route], false),
      [],
    );
  }
  await sidecar.close();
  await keeper?.close();
  await sweep(engine, deployment.id);
  return findings;
}
