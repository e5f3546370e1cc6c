import type { Environment } from '@qflow/core';
import { CALL_TAP, FIRST_START } from '@qflow/core';
import { spareOfHost } from '@qflow/host';
import { deploy } from '../deployment/deploy.ts';
import { whyNotDeployable } from '../deployment/fitness.ts';
import { deployedCommands, deployedLacks, deployedOffers } from '../deployment/offers.ts';
import type { DeploymentOptions } from '../deployment/safety-net.ts';
import { attach, describeRestarts } from './attach/attach.ts';
import { openProxiedNetwork } from './proxied-network.ts';

const told = 'a message to the process of the proxies';

/** What is done to links: no command does it. */
const linkCommands: NonNullable<Environment['commands']> = {
  'links.cut': `${told}, which then hold bytes, closes and handshakes, and let them go on after the heal`,
  'links.stall': `${told}, which then hold bytes and closes`,
  'links.reset': `${told}, which then end connections with a reset`,
  'links.delay': `${told}, which then hand on each byte later`,
  'links.bandwidth': `${told}, which then hand on so many bytes a second`,
  'links.packet-loss': `${told}, which then pause as TCP does when it sends again`,
  'links.refuse': `${told}, which then reset connections and close their ports`,
  'links.response-loss': `${told}, which then reset connections in place of some responses`,
  'links.http-error': `${told}, which then respond in place of the dependency`,
  'links.http-truncation': `${told}, which then close connections in the middle of a response body`,
};

/** A process per node on this machine, without any privilege; each pair of nodes is linked through a proxy. */
export function processes(options: DeploymentOptions = {}): Environment {
  return {
    name: 'processes',
    offers: [
      ...deployedOffers(),
      'links.cut',
      'links.stall',
      'links.reset',
      'links.delay',
      'links.bandwidth',
      'links.packet-loss',
      'links.limit',
      'links.slow-close',
      'links.refuse',
      'links.response-loss',
      'links.http-error',
      'links.http-truncation',
      'links.clients',
      CALL_TAP,
      FIRST_START,
    ],
    hasProxies: true,
    lacks: deployedLacks(),
    commands: { ...deployedCommands, ...linkCommands },
    notes: (target) => describeRestarts(target, options),
    hostsServices: true,
    spare: spareOfHost,
    unfit: async () => whyNotDeployable(['deployment/links/main.js', 'deployment/links/probe-worker.js'], options),
    deploy: (request) =>
      request.target.attached === undefined
        ? deploy(request, options, { network: openProxiedNetwork })
        : attach(request, options),
  };
}
