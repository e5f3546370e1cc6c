import type { Ports } from '@qflow/ports';
import { AnswerBook } from './answer-book.ts';
import { createBlocks } from './blocks/driver.ts';
import { MemoryBlocks } from './blocks/memory.ts';
import { unlessMalformed } from './codec/malformed.ts';
import type { EngineConfiguration } from './configuration.ts';
import { isBehind } from './consensus/backlog.ts';
import type { Certificate } from './consensus/certificate.ts';
import type { HeldBlock } from './consensus/chain.ts';
import { keyOf } from './consensus/digest.ts';
import { createDriver } from './consensus/driver.ts';
import { leaderOf } from './consensus/leader-schedule.ts';
import { requestDigest, requestKey } from './consensus/mempool.ts';
import { sharedOutcomes } from './consensus/outcomes.ts';
import { isCatchingUp } from './consensus/pending-work.ts';
import { reachesQuorum, votersOf } from './consensus/quorum-reachability.ts';
import { withGroupProof } from './consensus/signatures.ts';
import { statementBytes } from './consensus/statement.ts';
import type { Node } from './contract.ts';
import { createDocuments } from './documents/driver.ts';
import { earlyAnswer, groundsOf } from './early-answer.ts';
import { sectionsOf } from './epochs/closing.ts';
import type { Tenure } from './epochs/tenure.ts';
import { createBroadcast } from './events/driver.ts';
import { createFlows } from './flows/flows.ts';
import { legCertificates } from './flows/leg.ts';
import type { Answer, FailureReason } from './ledger/answer.ts';
import type { Asked } from './ledger/carried-out.ts';
import { signaturesOf } from './ledger/client-signature.ts';
import { hasRoomFor } from './ledger/keeping.ts';
import { readRequest } from './ledger/known-request.ts';
import { createLedger } from './ledger/ledger.ts';
import { recall } from './ledger/recall.ts';
import type { Request } from './ledger/request.ts';
import { encodeRequest } from './ledger/request-codec.ts';
import { latestRevision, revisionOf } from './ledger/revision.ts';
import type { LedgerState } from './ledger/state.ts';
import { reportQueues } from './queue-report.ts';
import { reasonsNotReady } from './readiness.ts';
import { requestsAnew } from './requests-anew.ts';
import { type Rules, soundRules } from './rules.ts';
import { createAccuser } from './seats/accuser.ts';
import { seatJudge } from './seats/judge.ts';
import { createOutcasts } from './seats/outcasts.ts';
import { seatsView } from './seats/view.ts';
import { shareNetwork } from './shared-network.ts';
import { tally } from './tally.ts';
import { leastViews, ViewPace } from './view-pace.ts';
import { Waiting } from './waiting.ts';

/** What a node keeps in memory to prove again what requests came to. */
const keptAnswerBytes = 16 * 1024 * 1024;
/** What a node keeps in memory of checkpoints. */
const keptCheckpointBytes = 4 * 1024 * 1024;

/** A validator: consensus over the ledger, and the answers to those who asked here. Acts from here on. */
export function createNode(
  ports: Ports,
  configuration: EngineConfiguration,
  rules: Rules = soundRules,
  tenure?: Tenure,
): Node {
  const { limits } = configuration;
  /** For what outlives epochs. */
  const lasting = { ...configuration, epoch: tenure?.first ?? configuration.epoch };
  const network = shareNetwork(reportQueues(ports.network, ports.trace));
  const certificates = legCertificates(ports.crypto, configuration);
  const ledger = createLedger(ports.crypto.hash, limits, {
    certificates,
    signatures: rules.ledger.checksClients ? signaturesOf(ports.crypto, lasting, ports.sharing) : { hold: () => true },
    seats: seatJudge(ports.crypto, configuration, certificates, tenure?.flawOf),
    rules: { ...rules.flows, ...rules.ledger },
  });
  // A request is carried out within `expiryViews` of its last view, and asked for again within as many after it.
  const book = new AnswerBook(ports.crypto.hash, 2 * limits.expiryViews, keptAnswerBytes, (certificate) =>
    withGroupProof(ports.crypto, statementBytes(configuration, certificate), certificate),
  );
  const waiting = new Waiting();
  const pace = new ViewPace();

  /** What became of a request whose block may be one that this node never had, or no longer has; null: nothing yet. */
  const doubt = (asked: Asked, state: LedgerState, view: number): Answer | null => {
    const { expiresAfterView } = asked.request;
    const isForgotten = expiresAfterView <= view && book.mayLack(expiresAfterView - limits.expiryViews);
    return (
      recall(ports.crypto.hash, state, asked) ??
      (isForgotten ? { outcome: 'info', reason: 'forgotten', result: null } : null)
    );
  };

  const documents = createDocuments({
    ports,
    network: network.documents,
    configuration: lasting,
    rules: rules.documents,
  });

  const broadcast = createBroadcast({
    ports,
    network: network.broadcast,
    configuration: lasting,
    rules: rules.broadcast,
  });

  const outcasts = createOutcasts<LedgerState>({
    ...configuration,
    network,
    quarantined: (state) => ledger.quarantined?.(state) ?? [],
  });

  const memory = new MemoryBlocks(keptCheckpointBytes);
  const head = () => {
    const { sealed, executed } = core.head;
    return { height: sealed.header.height, state: executed?.state ?? ledger.genesis() };
  };
  const blocks = createBlocks({
    ports,
    network: network.blocks,
    configuration,
    rules: rules.blocks,
    memory,
    head,
    diskPressure: tenure?.diskPressure,
    isBehind: () => isCatchingUp(core),
    pending: () => core.mempool.all().map((bytes) => readRequest(ports.crypto.hash, bytes).request),
  });

  const flows = createFlows({
    ports,
    network: network.legs,
    memory,
    certificates,
    configuration,
    rules: rules.flows,
    mayAct: () => core.halted === null,
    sitsOut: outcasts.has,
    commit(operation, number) {
      revise();
      const client = `executor-${configuration.self}`;
      driver.submit(encodeRequest({ client, sequence: number, expiresAfterView: steadyExpiry(), operation }));
    },
    accuse: (evidence) => accuser.accuse(evidence),
    head,
  });

  /** The same for many views, so that a request of this node that is made again is one that waits already. */
  const steadyExpiry = (): number => {
    const stepViews = Math.ceil(limits.expiryViews / 4);
    return Math.min((Math.floor(core.view / stepViews) + 2) * stepViews, core.view + limits.expiryViews);
  };

  /** Goes ahead of the requests that the revision concerns, so a cluster without flows orders none. */
  const revise = (): void => {
    if (revisionOf(head().state) < latestRevision) {
      const operation = { kind: 'revise', revision: latestRevision } as const;
      driver.submit(encodeRequest({ client: 'validators', sequence: 0, expiresAfterView: steadyExpiry(), operation }));
    }
  };

  const accuser = createAccuser({
    submit(evidence) {
      const client = `validator-${configuration.self}`;
      const operation = { kind: 'accuse', evidence } as const;
      const bytes = encodeRequest({ client, sequence: 0, expiresAfterView: steadyExpiry(), operation });
      driver.submit(bytes);
      return ledger.admits(head().state, core.view, bytes);
    },
  });

  const tellEnd = (final: readonly HeldBlock<LedgerState>[], certificate: Certificate): void => {
    const last = final.findIndex(({ executed }) => executed !== null && ledger.isClosed?.(executed.state));
    const executed = final[last]?.executed ?? null;
    if (tenure === undefined || executed === null) {
      return;
    }
    const { state, schedule } = executed;
    const proved = withGroupProof(ports.crypto, statementBytes(configuration, certificate), certificate);
    const headers = final.slice(last).map(({ sealed }) => sealed.header);
    const ended = { epoch: configuration.epoch, headers, schedule, ...sectionsOf(ports.crypto.hash, state) };
    tenure.onEnd({ closing: proved && { ...ended, certificate: proved }, state });
  };

  const driver = createDriver<LedgerState>({
    ports: { ...ports, network: network.consensus, storage: tenure?.storage ?? ports.storage },
    configuration,
    application: ledger,
    first: tenure?.begins ?? null,
    onSnapshot: () => tenure?.onSnapshot(),
    rules: rules.consensus,
    isAwaited: (bytes) => waiting.has(readRequest(ports.crypto.hash, bytes).name),
    outcomes: sharedOutcomes(ports.sharing, [
      ports.crypto.hash,
      ports.crypto.verify,
      configuration.cluster,
      configuration.epoch,
      configuration.validators,
      limits.requestBytes,
      limits.expiryViews,
      limits.keptBytes,
      rules.flows,
      rules.ledger,
    ]),
    onFinalized(final: readonly HeldBlock<LedgerState>[], certificate: Certificate) {
      for (const name of book.add(final, certificate)) {
        waiting.settle(name, (asked) => book.find(asked));
      }
      waiting.expire(certificate.view);
      pace.note(certificate.view, ports.clock.monotonicMs());
      outcasts.update(final.at(-1)?.executed?.state);
      flows.onFinalized(final);
      blocks.onFinalized(final);
      accuser.onFinalized();
      tellEnd(final, certificate);
    },
    accuse: (one, other) => accuser.accuse({ kind: 'votes', one, other }),
    onInstalled({ sealed, executed }) {
      const { view } = sealed.header;
      book.beginAfter(view);
      if (executed !== null) {
        waiting.settleAfterGap((asked) => doubt(asked, executed.state, view));
        outcasts.update(executed.state);
        flows.onInstalled(executed.state);
        blocks.onInstalled(executed.state);
      }
    },
  });
  const { core } = driver;

  const startedEmpty = core.observing !== null || core.head.sealed.header.view < core.silentUpTo;
  const lacking = (): string | null => {
    if (blocks.isRefilling(startedEmpty)) return 'files';
    return startedEmpty && (documents.isRefilling() || broadcast.isRefilling()) ? 'documents or events' : null;
  };

  /** Why a request cannot even wait, or null. */
  const refusal = (asked: Asked, bytes: Uint8Array): FailureReason | null => {
    const { request } = asked;
    if (tenure?.isRemoved()) {
      return 'removed';
    }
    const { view } = core.head.sealed.header;
    if (request.expiresAfterView <= view) {
      return 'expired';
    }
    // One that waits already may well be carried out: it only gets one more to wait for it.
    // After its last view the pool drops it, though its block may still become final.
    const waitsAlready = core.mempool.has(requestKey(ports.crypto.hash, bytes)) || waiting.isFor(asked);
    if (waitsAlready) {
      return null;
    }
    if (driver.isFailing) {
      return 'storage-failed';
    }
    const state = core.head.executed?.state;
    if (state === undefined) {
      return 'refused';
    }
    // Before the signature is checked: a refusal that costs much takes the time that the waiting requests need.
    if (isBehind(core) || core.mempool.isFullFor(true) || !hasRoomFor(limits, state, view, request)) {
      return 'overloaded';
    }
    if (!ledger.admits(state, view, bytes)) {
      // Between two epochs no request is admitted, however well-formed.
      if (ledger.isClosed?.(state)) return 'no-quorum';
      return ledger.isForged(bytes) ? 'forged' : 'refused';
    }
    const { operation } = request;
    if (operation.kind === 'start-flow' && flows.isLaden(operation.flow, waiting.starting())) {
      return 'overloaded';
    }
    const hasQuorum = reachesQuorum(core, ports.clock.monotonicMs());
    return hasQuorum || groundsOf(core, request, rules) !== null ? null : 'no-quorum';
  };

  /** So many views a request may wait: half a minute, unless the state has little room left to remember what it comes to. */
  const viewsAhead = (): number => {
    const { view, head } = core;
    const views = pace.halfMinute();
    const like: Request = {
      client: '',
      sequence: 0,
      expiresAfterView: view + views,
      operation: { kind: 'read', key: '' },
    };
    const hasRoom = head.executed !== null && hasRoomFor(limits, head.executed.state, view, like);
    return hasRoom ? views : leastViews;
  };

  const forged = tally(ports.clock, (requests) => ports.trace.emit('requests-forged', { requests }));

  driver.start();
  flows.start();
  documents.start();
  broadcast.start();
  blocks.start();
  if (rules.consensus.resubmits === 'answered') {
    for (const bytes of requestsAnew(book.latest())) {
      driver.submit(bytes);
    }
  }

  return {
    submit(request, answer) {
      const nothing = { withdraw() {} };
      const bytes = unlessMalformed(() => encodeRequest(request));
      if (bytes === null) {
        answer({ outcome: 'fail', reason: 'refused' });
        return nothing;
      }
      const asked = { request, digest: requestDigest(ports.crypto.hash, bytes) };
      const { sealed, executed } = core.head;
      const known = book.find(asked) ?? (executed === null ? null : doubt(asked, executed.state, sealed.header.view));
      if (known !== null) {
        answer(known);
        return nothing;
      }
      let reason = refusal(asked, bytes);
      if (reason === null && request.operation.kind === 'create-flow') {
        revise();
        // Proposing the revision may hit a disk error, after which the driver would drop this request.
        if (driver.isFailing) reason = refusal(asked, bytes);
      }
      if (reason !== null) {
        if (reason === 'forged') {
          forged();
        }
        answer({ outcome: 'fail', reason });
        return nothing;
      }
      const grounds = groundsOf(core, request, rules);
      const early = grounds === null ? null : earlyAnswer(core, request, bytes, grounds);
      if (early !== null) {
        driver.submit(bytes);
        answer(early);
        return nothing;
      }
      const withdraw = waiting.add(asked, answer);
      driver.submit(bytes);
      return { withdraw };
    },

    flows: flows.view,

    documents: documents.view,

    broadcast: broadcast.view,

    blocks: blocks.view,

    seats: seatsView(ports.crypto.hash, configuration, head),

    status() {
      const { header, key } = core.head.sealed;
      const { view, height } = header;
      const nowMs = ports.clock.monotonicMs();
      return {
        epoch: configuration.epoch,
        view: core.view,
        expiresAfterView: core.view + Math.min(viewsAhead(), limits.expiryViews),
        finalized: { view, height, digest: key, stateRoot: keyOf(header.stateRoot) },
        leader: leaderOf(core.schedule, core.view),
        connected: [...core.connected].sort((one, other) => one - other),
        voters: votersOf(core, nowMs),
        reasons: reasonsNotReady(driver, nowMs, lacking()),
        reachesQuorum: reachesQuorum(core, nowMs),
        pendingRequests: core.mempool.size,
        condition: driver.isFailing ? 'failing' : core.observing === null ? 'voting' : 'observing',
      };
    },

    stop() {
      waiting.clear();
      flows.stop();
      documents.stop();
      broadcast.stop();
      blocks.stop();
      driver.stop();
    },
  };
}
