import { type PreparedTarget, type PrepareRequest, startTimeoutMs, usualTolerance } from '@qflow/core';
import { requestsHeld } from '@qflow/suites';
import { mapValues } from 'es-toolkit/object';
import { command } from '../command/command.ts';
import { keysOfOffers, offersOf, prepareDeployed, type StartedNode } from '../command/deployed.ts';
import { chainWasRead, whyNoBlock, withChain } from '../operations/chain.ts';
import { operationsByWorkload, workloadsOf } from '../operations/operations.ts';
import { withSlowRequests } from '../operations/slow.ts';
import type { OwnSystem } from '../system/own-system.ts';
import { examplePlaces, type NodePlace } from '../system/place.ts';
import { readBack } from '../system/preflight.ts';
import { parseTerms } from '../system/terms.ts';
import { answersUnderstood } from '../system/understood.ts';
import { reclaim, withoutRoot } from '../system/without-root.ts';
import { Admin } from './admin.ts';
import { clientsOf } from './client.ts';
import { stepExperiments } from './experiments.ts';
import { type DatabaseOptions, LEAD, mistakeIn, PROMOTE, type ServerCommand } from './options.ts';
import { capabilityOf, faultOfStep, type Operator, operatorExtension } from './steps.ts';
import type { Traits } from './traits.ts';

const INITIALIZE_WITHIN_MS = 120_000;

/** For `Target.keys`. */
const keys = {
  ...mapValues(operationsByWorkload, (name) => `operations.${name}`),
  [requestsHeld.name]: 'operations.slow',
  ...keysOfOffers,
};

/** A database or a queue as a target: how to start it, connect to it, and do each operation. @throws TypeError that names the option */
export function database<Connection>(options: DatabaseOptions<Connection>): OwnSystem {
  const mistake = mistakeIn(options);
  if (mistake !== null) throw new TypeError(mistake);
  const system = databaseWith(options, {});
  return { ...system, target: { ...system.target, keys } };
}

/** The same for a preset, which validates its own options. */
export function databaseWith<Connection>(options: DatabaseOptions<Connection>, traits: Traits<Connection>): OwnSystem {
  const { nodes = 1, start, operations, beforeFinalReads } = options;
  const steps = Object.keys(options.steps ?? {}).filter((step) => nodes > 1 || ![PROMOTE, LEAD].includes(step));
  const tolerance = options.tolerates ?? (steps.includes(PROMOTE) ? 0 : usualTolerance(nodes, options.byzantine));
  const workloads = workloadsOf(operations);
  const planned = examplePlaces(nodes).map((place) =>
    programOf(start({ ...place, primary: place.nodes[0]! }), 'start'),
  );

  const own = {
    offers: [...offersOf(options), ...steps.map(capabilityOf)],
    ...(steps.length > 0 || beforeFinalReads !== undefined ? { extension: operatorExtension(steps) } : {}),
  };

  return {
    program: { name: planned[0]!.executable },
    operations: Object.keys(operations),
    checks: [answersUnderstood(), ...(operations.block ? [chainWasRead()] : [])],
    experiments: stepExperiments(steps, nodes, { name: options.name, workloads, ...parseTerms(options) }),
    target: {
      ...command({
        ...options,
        workloads,
        size: nodes,
        tolerance: () => tolerance,
        nodes: { start: (index) => planned[index]! },
      }),
      ...own,
      ...(operations.slow && withSlowRequests(own)),
      ...(operations.block && withChain(operations.signer !== undefined)),
      ...(nodes > 1 && { hasPeers: true }),
      operatorSteps: steps.map(faultOfStep),
      preflight: async (request) => (await readBack(request)) ?? (operations.block ? whyNoBlock(request) : null),
      prepare: (request) => prepare(options, traits, request),
    },
  };
}

async function prepare<Connection>(
  options: DatabaseOptions<Connection>,
  traits: Traits<Connection>,
  request: PrepareRequest,
): Promise<PreparedTarget> {
  const { initialize, newIdentity, start, refusesRoot, beforeFinalReads } = options;
  const admin = new Admin(options, traits);
  const asUser = (program: StartedNode, data: string): StartedNode =>
    refusesRoot
      ? { ...program, executable: '/bin/sh', arguments: withoutRoot([program.executable, ...program.arguments], data) }
      : program;
  const atPlace = (fill: typeof initialize) => async (place: NodePlace) =>
    fill?.(admin.nodeAt(place), async (words) => {
      const job = { environment: {}, ...asUser(programOf(words, 'initialize'), place.data) };
      await request.run!({ name: `initialize-${place.name}`, command: job, withinMs: INITIALIZE_WITHIN_MS });
      if (refusesRoot) reclaim(place.data);
    });

  return {
    ...(await prepareDeployed(
      request,
      {
        start: (_, place) => asUser(programOf(start(admin.nodeAt(place)), 'start'), place.data),
        listensAt: (place) => `${traits.scheme ?? 'tcp'}://${place.address()}`,
      },
      {
        client: clientsOf(options, (endpoint, user) => admin.poolAt(endpoint, user), traits),
        observe: (endpoint, withinMs, { index }) => admin.observe(endpoint, index, withinMs),
      },
      atPlace(initialize),
      atPlace(newIdentity),
    )),
    setUp: ([first]) => admin.setUp(first!, startTimeoutMs(parseTerms(options))),
    close: () => admin.close(),
    controls: (history, endpointOf): { operator: Operator } => ({
      operator: {
        async step(name, node, withinMs) {
          const endpoint = endpointOf(node);
          if (endpoint === null) throw new Error(`${node.name} is down`);
          history.faultEvent({ f: capabilityOf(name), value: { node: node.name }, phase: 'invoked' });
          await admin.step(name, endpoint, node.index, withinMs);
        },
        async beforeFinalReads(node, withinMs) {
          const endpoint = endpointOf(node);
          if (endpoint === null || beforeFinalReads === undefined) return;
          await admin.untilDone('beforeFinalReads', beforeFinalReads, endpoint, node.index, withinMs);
        },
      },
    }),
  };
}

function programOf(given: ServerCommand, option: string): StartedNode {
  const { command: words, env = {} } = Array.isArray(given) ? { command: given } : Object(given);
  if (!Array.isArray(words) || !words[0] || words.some((word) => !['string', 'number'].includes(typeof word))) {
    throw new TypeError(`${option}: a command must be a list of words, as in ['server', '--port', node.port()]`);
  }
  return { executable: String(words[0]), arguments: words.slice(1).map(String), environment: env };
}
