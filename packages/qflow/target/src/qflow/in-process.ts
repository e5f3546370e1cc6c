import {
  ConnectionLost,
  type InProcessClientRequest,
  type InProcessNode,
  type PreparedTarget,
  type PrepareRequest,
} from '@qflow/core';
import {
  type Answer,
  consensusLogName,
  createMember,
  defaultBlocks,
  defaultBroadcast,
  defaultDocuments,
  defaultLimits,
  defaultTiming,
  type EngineConfiguration,
  initializeLog,
  initializeMember,
  logNameIn,
  type Request,
  type Rules,
} from '@qflow/engine';
import { sandboxInPlace } from '@qflow/engine-host';
import type { Ports } from '@qflow/ports';
import { answerCheck } from './answer-check.ts';
import { answerBlock } from './blocks.ts';
import { answerBroadcast } from './broadcast.ts';
import { qflowClient } from './client.ts';
import { answerInProcess } from './documents.ts';
import type { Injector } from './harmed-node/follow-harm.ts';
import { harmedPorts } from './harmed-node/harmed-ports.ts';
import { withHorizon } from './horizon.ts';
import { withKnobs } from './knobs.ts';
import { observationOf } from './observation.ts';
import { type QflowOptions, quickBlocks, smallDocuments, smallSnapshots } from './options.ts';
import { withKeysOf } from './renewed-keys.ts';
import { retryBudget } from './retry-budget.ts';
import { showing } from './showing.ts';
import { type SimulatedOperators, simulatedOperators } from './simulated-operators.ts';
import {
  type BlockQuestion,
  type BlockReply,
  type BroadcastQuestion,
  type BroadcastReply,
  type DocumentQuestion,
  type DocumentReply,
  isPast,
  type Quarantined,
  quarantinedIn,
  type Reply,
  type Wire,
} from './wire.ts';

/** Virtual time costs nothing, and each block in it does: requests that come one after the other share one. */
const simulatedRestMs = 30;

/** Longer than any client waits for its pin, and shorter than a swarm run stands idle in the end. */
const unpinnedMs = 120_000;

/** Links of the simulated world need no address. */
const nowhere = { host: '127.0.0.1', port: 1 };

/** Validators in the framework's own process, over simulated ports. */
export function prepareInProcess(
  { size, horizon, knobs }: Pick<PrepareRequest, 'size' | 'horizon' | 'knobs'>,
  { rules, timing, snapshots, blocks, trustsNodes = false }: QflowOptions,
): PreparedTarget {
  const place = { cluster: 'qflow-chaos', epoch: 0 };
  const latest = { view: 0, executions: new Map<string, string>() };
  const retries = retryBudget();
  const operators = simulatedOperators(place.cluster, place.epoch, size);
  const shortened = horizon === undefined ? {} : withHorizon(horizon);
  const turned = withKnobs(knobs);
  const configurationOf = (self: number): EngineConfiguration => ({
    ...place,
    validators: size,
    self,
    timing: { ...defaultTiming, restMs: simulatedRestMs, ...turned.timing, ...timing },
    limits: { ...defaultLimits, ...turned.limits, ...shortened.limits },
    snapshots: { ...smallSnapshots, ...turned.snapshots, ...shortened.snapshots, ...snapshots },
    documents: { ...defaultDocuments, ...smallDocuments, ...turned.documents, ...shortened.documents },
    broadcast: { ...defaultBroadcast, ...turned.broadcast, ...shortened.broadcast },
    blocks: { ...defaultBlocks, ...quickBlocks, unpinnedMs, ...turned.blocks, ...shortened.blocks, ...blocks },
  });

  return {
    inProcessLog: (index) =>
      logNameIn(place.epoch, operators.checkpointOf(index)?.epoch ?? place.epoch, consensusLogName),
    world: {
      sandbox: sandboxInPlace,
      // In simulation the world plays the transport and the sandbox's queues, so their mutants are its settings.
      separatesOwners: rules?.flows.separatesOwners ?? true,
      transport: {
        sharesOneQueue: rules?.network.separatesTraffic === false,
        ...(rules?.network.asksForLife === false ? { silenceDetectedMs: Number.POSITIVE_INFINITY } : {}),
      },
    },
    initializeDisk(index, { storage, crypto }) {
      operators.add(index, crypto);
      initializeLog(storage, configurationOf(index), crypto);
    },
    inProcess: (index, ports) => inProcessNode(ports, configurationOf(index), operators, rules),
    inProcessClient: (request) =>
      qflowClient({
        name: request.name,
        first: request.first,
        isRash: request.isRash === true,
        wire: inProcessWire(request),
        ...(request.signer === undefined ? {} : { signs: { signer: request.signer, place } }),
        hash: request.verifier.hash,
        check: trustsNodes
          ? null
          : answerCheck(place.cluster, operators.known, (seats) => withKeysOf(request.verifier, seats)),
        latest,
        retries,
        expiryViews: shortened.limits?.expiryViews,
        operators,
        onClose: () => undefined,
      }),
  };
}

function inProcessNode(
  ports: Ports,
  configuration: EngineConfiguration,
  operators: SimulatedOperators,
  rules?: Rules,
): InProcessNode {
  const { self } = configuration;
  const { seating, network } = operators.seatsOf(self, ports);
  const checkpoint = operators.checkpointOf(self);
  if (checkpoint !== undefined && operators.comesNew(self)) {
    initializeMember(ports.storage, configuration, ports.crypto, checkpoint);
  }
  const crypto =
    checkpoint === undefined ? ports.crypto : (seating.sit(checkpoint.seats) ?? seating.watch(checkpoint.seats));
  const { ports: wrapped, injectors } = harmedPorts(
    { ...ports, crypto, network },
    {
      ...configuration,
      address: nowhere,
      oldKeys: operators.givenAway,
      keysIn: (epoch) => operators.keysIn(self, epoch),
    },
  );
  const injectorOf = (harm: string): Injector | undefined => (injectors as Readonly<Record<string, Injector>>)[harm];
  const node = createMember(
    wrapped,
    configuration,
    { seating, checkpoint, onBegun: (begun) => operators.keep(self, begun) },
    rules,
  );
  operators.follow(self, node);
  return {
    harmed: {
      set: (harm, level) => injectorOf(harm)?.set(level as never),
      account: (harm) => injectorOf(harm)?.account?.() ?? null,
    },
    ask(question, answer) {
      const asked = question as Request | DocumentQuestion | BroadcastQuestion | BlockQuestion | typeof quarantines;
      if ('document' in asked) {
        answerInProcess(node.documents, asked, answer);
      } else if ('broadcast' in asked) {
        answerBroadcast(node.broadcast, asked, answer);
      } else if ('block' in asked) {
        answerBlock(node.blocks, asked, answer);
      } else if ('seats' in asked) {
        answer(quarantinedIn(node.seats.report()));
      } else {
        node.submit(asked, answer);
      }
    },
    shows: showing(node),
    observe: (of) =>
      observationOf(of, {
        ...node.status(),
        documents: node.documents.settled(),
        broadcast: node.broadcast.settled(),
        blocks: node.blocks.copies(),
        executionsUnderWay: node.flows.underWay(),
        clock: { calendarMs: ports.clock.calendarMs(), monotonicMs: ports.clock.monotonicMs() },
      }),
    stop: () => node.stop(),
  };
}

function inProcessWire({ nodes, clock, after, ask }: InProcessClientRequest): Wire {
  return {
    nodes,
    nowMs: () => clock.nowNs() / 1e6,
    after,
    ask: (node, request) => reached(async () => replyOf((await ask(node, request, isRefusal)) as Answer)),
    askDocument: (node, question) => reached(async () => (await ask(node, question)) as DocumentReply),
    askBroadcast: (node, question) => reached(async () => (await ask(node, question)) as BroadcastReply),
    askBlock: (node, question) => reached(async () => (await ask(node, question)) as BlockReply),
    async askQuarantines(node) {
      const found = await reached(async () => (await ask(node, quarantines)) as readonly Quarantined[]);
      return 'kind' in found ? null : found;
    },
  };
}

const quarantines = { seats: 'quarantined' } as const;

/** What was answered, or what became of the question when the connection was lost. */
async function reached<Answered>(ask: () => Promise<Answered>): Promise<Answered | Lost> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof ConnectionLost)) {
      throw error;
    }
    return { kind: error.delivered ? 'unknown' : 'refused', reason: error.message, forGood: false };
  }
}

type Lost = { readonly kind: 'unknown' | 'refused'; readonly reason: string; readonly forGood: false };

const isRefusal = (answer: unknown): boolean => (answer as Answer).outcome === 'fail';

function replyOf(answer: Answer): Reply {
  if (answer.outcome === 'fail') {
    const { reason } = answer;
    return {
      kind: 'refused',
      reason,
      forGood: reason === 'expired' || reason === 'name-taken',
      code: reason,
    };
  }
  if (answer.outcome === 'info') {
    return { kind: 'unknown', reason: answer.reason, code: answer.reason, isPast: isPast(answer.reason) };
  }
  const { result, proof } = answer;
  return result.kind === 'expired'
    ? { kind: 'refused', reason: 'expired', code: 'expired', forGood: true }
    : { kind: 'answer', result, proof };
}
