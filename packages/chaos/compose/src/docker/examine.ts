import { agentCommand, rulesetOf, sidecarSession } from '@qflow/environments/containers';
import { openEngine } from './engine.ts';
import { sidecarImage } from './image.ts';
import { type Deployment, startKeeper } from './keeper.ts';
import { helperRun, sidecarOptions } from './labels.ts';
import { newDeploymentId } from './site.ts';
import { sweep } from './sweep/sweep.ts';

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
  await attempt('partitions, loss and resets (nftables)', tryRule(deployment, 'reset'));
  await attempt('latency, bandwidth, stalls and lost responses (VXLAN, tc)', tryRule(deployment, 'stall'), []);
  await keeper?.close();
  await sweep(engine, deployment.id);
  return findings;
}

async function tryRule(deployment: Deployment, kind: 'reset' | 'stall'): Promise<void> {
  const sidecar = sidecarSession(
    deployment.engine.spawn(helperRun(deployment, 'sidecar', sidecarOptions, agentCommand)),
  );
  const topology = {
    nodes: [],
    locate: () => ({ incarnation: '', addresses: [{ network: '', address: '127.0.0.2' }] }),
  };
  const rule = { id: 'trial', rule: { kind }, links: [{ from: 'peer', to: 'self' }], seed: 1 };
  try {
    await sidecar.call('start');
    await sidecar.call('configure', rulesetOf('self', [rule], topology, []));
  } finally {
    await sidecar.close();
  }
}
