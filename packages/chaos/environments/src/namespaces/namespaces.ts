import { type Capability, type Environment, EXTENSION_HELPERS, STRANGERS, TWINS } from '@qflow/core';
import { spareOfHost } from '@qflow/host';
import { deploy } from '../deployment/deploy.ts';
import { whyNotDeployable } from '../deployment/fitness.ts';
import { deployedCommands, deployedLacks, deployedOffers } from '../deployment/offers.ts';
import type { DeploymentOptions } from '../deployment/safety-net.ts';
import { commands } from './commands.ts';
import { openNamespacedNetwork } from './network.ts';
import { lackOf } from './preflight/finding.ts';
import { examineForFaults } from './preflight/preflight.ts';
import { whyNoNamespaces } from './preflight/why-no-namespaces.ts';

const onLinux: readonly Capability[] = [
  'links.cut',
  'links.stall',
  'links.reset',
  'links.delay',
  'links.bandwidth',
  'links.packet-loss',
  'links.packet-duplication',
  'links.packet-reordering',
  'links.packet-corruption',
  'links.packet-garbling',
  'links.clients',
  TWINS,
  STRANGERS,
];

/** A network namespace per node on this Linux machine, without any privilege: what happens to packets happens to real TCP. */
export function namespaces(options: DeploymentOptions = {}): Environment {
  /** What a machine can do does not change while a run is on. */
  let lack: Promise<string | null> | undefined;
  return {
    name: 'namespaces',
    ...whatIsOffered(),
    commands: { ...deployedCommands, ...commands },
    hostsServices: true,
    spare: spareOfHost,
    async unfit({ attached }) {
      if (attached !== undefined) {
        return 'nodes that run already are in no namespace of its own; use --env processes';
      }
      const entries = ['network/main.js', 'network/probe-end/main.js', 'packet-switch/main.js'];
      const why = whyNotDeployable(
        entries.map((name) => `namespaces/${name}`),
        options,
      );
      if (why !== null) {
        return why;
      }
      lack ??= examineForFaults(options.state).then((findings) => lackOf(findings, 'namespaces'));
      return lack;
    },
    deploy: (request) => deploy(request, options, { network: openNamespacedNetwork }),
  };
}

/** Nothing at all where there can be no namespace, so that nobody is sent here from another environment. */
function whatIsOffered(): Pick<Environment, 'offers' | 'lacks'> {
  // Programs on this machine do not reach the port of the peers there.
  const offers = [...deployedOffers().filter((name) => name !== EXTENSION_HELPERS), ...onLinux];
  const why = whyNoNamespaces();
  return why === null
    ? { offers, lacks: deployedLacks() }
    : { offers: [], lacks: Object.fromEntries(offers.map((capability) => [capability, why])) };
}
