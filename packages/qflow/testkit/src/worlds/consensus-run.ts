import {
  agreement,
  consistentCertificates,
  consistentVotes,
  type HistoryEvent,
  linearizable,
  type Verdict,
} from '@qflow/checkers';
import {
  type Answer,
  createNode,
  defaultLimits,
  defaultSnapshots,
  type EngineConfiguration,
  initializeLog,
  type Node,
  type RegisterOperation,
  type Request,
  type Rules,
  type SnapshotSettings,
  soundRules,
  toleratedFaults,
  verifyAnswer,
} from '@qflow/engine';
import type { Crypto, Ports } from '@qflow/ports';
import { createWorld, idealVoters, type World } from '@qflow/simulation';
import { Harm } from './harm.ts';
import { drawMalice, type Malice, startMalicious } from './malicious-node.ts';
import { closedHistory, drawOperation, valueIn } from './register-operations.ts';

/** What may go wrong in a run, each judged on its own. */
export type Oracle =
  'votes' | 'certificates' | 'agreement' | 'linearizable' | 'proofs' | 'progress' | 'silence' | 'accused';

export interface ConsensusRun {
  readonly seed: number;
  readonly nodes: number;
  readonly malice: Malice | null;
  /** What was violated, and how. Empty when all is well. */
  readonly violations: ReadonlyMap<Oracle, string>;
  /** Operations that were answered. */
  readonly answered: number;
  readonly finalizedHeight: number;
  /** Snapshots that honest nodes took from their peers. */
  readonly synced: number;
  /** Whether the Byzantine node came into quarantine. */
  readonly caught: boolean;
  readonly events: number;
  readonly fingerprint: string;
}

export interface RunSettings {
  readonly seed: number;
  readonly rules?: Rules;
  /** Replaces the cryptography of every honest node, for keys that were dealt otherwise. */
  readonly crypto?: (ports: Ports) => Crypto;
  /** Whether one may be; default: in some seeds. One that tells at least these lies is there in every seed. */
  readonly malicious?: boolean | Partial<Malice>;
}

const timing = { viewTimeoutMs: 120, greatestViewTimeoutMs: 960, blockIntervalMs: 10, resendMs: 60 };
/** Virtual time after the heal within which every node has to have a new request of its own answered. */
const progressWithinMs = 10 * timing.greatestViewTimeoutMs;

/** One random life of a cluster: crashes, restarts, loss, partitions, a lost disk, lies; then a heal and a judgement. */
export function runConsensus(settings: RunSettings): ConsensusRun {
  const run = new Run(settings);
  run.harm();
  return run.judge();
}

interface Asked {
  done: boolean;
  ok: boolean;
  inDoubt: boolean;
}

const stages = ['vote', 'proposed', 'proposal-half-sent', 'certificate', 'finalized', 'view-entered', 'log-compacted'];
const syncStages = ['sync-planned', 'chunk', 'chunk', 'sync-finished', 'snapshot-begun', 'snapshot-taken'];

/** In most runs so small that several snapshots are taken, and nodes that come back need one. */
function drawSnapshots(draw: World['random']): SnapshotSettings {
  return draw.unit() < 0.3
    ? defaultSnapshots
    : {
        everyBlocks: draw.between(1, 6),
        everyBytes: draw.between(400, 4_000),
        keptBlocks: draw.between(0, 2),
        pieceBytes: draw.between(60, 400),
      };
}

class Run {
  readonly #seed: number;
  readonly #rules: Rules;
  readonly #crypto: ((ports: Ports) => Crypto) | undefined;
  readonly #size: number;
  readonly #world: World;
  readonly #malice: Malice | null;
  /** Nodes from here on are malicious. */
  readonly #honest: number;
  readonly #nodes: (Node | null)[] = [];
  readonly #events: HistoryEvent[] = [];
  readonly #violations = new Map<Oracle, string>();
  readonly #harmMs: number;
  readonly #harm: Harm;
  /** Operations that surely did not happen. A failed compare-and-set is one that found another value: these are not. */
  readonly #dropped = new Set<number>();
  readonly #snapshots: SnapshotSettings;
  #answered = 0;
  #requests = 0;
  #synced = 0;
  #caught = false;
  #wiped = false;

  constructor({ seed, rules = soundRules, crypto, malicious }: RunSettings) {
    this.#seed = seed;
    this.#rules = rules;
    this.#crypto = crypto;
    this.#size = seed % 3 === 0 ? 7 : 4;
    const hasVoters = seed % 2 === 0;
    this.#world = createWorld({
      seed,
      nodes: this.#size,
      transport: { silenceDetectedMs: 150 },
      ...(hasVoters ? { crypto: idealVoters } : {}),
    });
    this.#snapshots = drawSnapshots(this.#world.random.stream('snapshots'));
    // Where disks take time, nodes say first what is no promise.
    const disks = this.#world.random.stream('disks');
    for (let index = 0; index < this.#size; index += 1) {
      this.#world.disk(index).set({ syncMs: disks.unit() < 0.3 ? disks.unit() * 4 : 0 });
    }
    const draw = this.#world.random.stream('shape');
    const told = typeof malicious === 'object' ? malicious : null;
    const lies = draw.unit() < 0.4 && malicious !== false;
    this.#malice = lies || told !== null ? { ...drawMalice(draw), ...told } : null;
    this.#honest = lies ? this.#size - 1 : this.#size;
    this.#harmMs = draw.between(600, 1_500);
    this.#harm = new Harm(this.#world, {
      start: (node, ports) => this.#start(node, ports),
      greatest: { delayMs: 10, jitterMs: 20, awayMs: 300 },
      recorded: this.#events,
    });
    this.#harm.setLinks(draw.unit() < 0.5 ? draw.unit() * 0.2 : 0);
    this.#listen();
    for (let index = 0; index < this.#size; index += 1) {
      this.#begin(index);
    }
  }

  harm(): void {
    const { clock } = this.#world;
    const draw = this.#world.random.stream('faults');
    const work = this.#world.random.stream('work');
    const disturb = (): void => {
      if (clock.monotonicMs() < this.#harmMs) {
        this.#disturb(draw);
        clock.after(draw.between(20, 150), disturb);
      }
    };
    const ask = (): void => {
      if (clock.monotonicMs() < this.#harmMs) {
        this.#ask(
          work.between(0, this.#honest - 1),
          drawOperation(work, this.#requests),
          work.unit() < 0.1 ? 4 : 2_000,
        );
        clock.after(work.between(5, 60), ask);
      }
    };
    clock.after(30, ask);
    clock.after(50, disturb);
    this.#world.run({ untilMs: this.#harmMs });
  }

  judge(): ConsensusRun {
    this.#harm.heal();
    this.#checkProgress();
    const history = closedHistory(this.#events, this.#dropped, Math.round(this.#world.clock.monotonicMs() * 1e6));
    this.#note('votes', consistentVotes().check(history));
    this.#note('certificates', consistentCertificates().check(history));
    this.#note('agreement', agreement().check(history));
    this.#note('linearizable', linearizable({ refusedCas: 'differs' }).check(history));
    return {
      seed: this.#seed,
      nodes: this.#size,
      malice: this.#malice,
      violations: this.#violations,
      answered: this.#answered,
      finalizedHeight: Math.max(0, ...this.#living().map((node) => node.status().finalized.height)),
      synced: this.#synced,
      caught: this.#caught,
      events: this.#world.eventsExecuted,
      fingerprint: this.#world.fingerprint(),
    };
  }

  #configuration(self: number): EngineConfiguration {
    const outlined = this.#seed % 2 === 0 ? { outlinedFromBytes: 0 } : {};
    const limits = { ...defaultLimits, requestsPerBlock: 8, ...outlined };
    const snapshots = this.#snapshots;
    return { cluster: 'seeds', epoch: 1, validators: this.#size, self, timing, limits, snapshots };
  }

  #begin(index: number): void {
    const ports = this.#world.node(index);
    const configuration = this.#configuration(index);
    initializeLog(ports.storage, configuration, ports.crypto);
    this.#start(index, ports);
  }

  #start(index: number, ports: Ports): void {
    if (index >= this.#honest && this.#malice !== null) {
      startMalicious(ports, this.#configuration(index), this.#malice);
      this.#nodes[index] = null;
    } else {
      const own = this.#crypto === undefined ? ports : { ...ports, crypto: this.#crypto(ports) };
      this.#nodes[index] = createNode(own, this.#configuration(index), this.#rules);
    }
  }

  #listen(): void {
    this.#world.onTrace(({ atMs, node, event, value }) => {
      if (node >= this.#honest) {
        return;
      }
      if (event === 'vote' || event === 'certificate' || event === 'finalized') {
        const time = Math.round(atMs * 1e6);
        const name = `n${node}`;
        this.#events.push({ index: this.#events.length, type: 'event', node: name, event, value, honest: true, time });
      }
      this.#synced += event === 'sync-finished' ? 1 : 0;
      if (event === 'halted') {
        this.#violations.set('agreement', `n${node} halted: ${JSON.stringify(value)}`);
      }
      if (event === 'seat-quarantined') {
        const { seat } = value as { readonly seat: number };
        this.#caught ||= seat >= this.#honest;
        if (seat < this.#honest) {
          this.#violations.set('accused', `n${seat} is honest, and in quarantine`);
        }
      }
      if (event === 'evidence' || event === 'bad-message') {
        const { accused, from } = value as { readonly accused?: number; readonly from?: number };
        if (Number(accused ?? from) < this.#honest) {
          this.#violations.set('accused', `n${node} accuses an honest node: ${JSON.stringify(value)}`);
        }
      }
      this.#harm.hear(node, event);
    });
  }

  #living(): readonly Node[] {
    return this.#nodes.filter((node, index): node is Node => node !== null && this.#world.isAlive(index));
  }

  #disturb(draw: World['random']): void {
    const node = draw.between(0, this.#honest - 1);
    const lastsMs = draw.between(20, 400);
    const kind = draw.unit();
    if (kind < 0.25) {
      this.#harm.crash(node, lastsMs);
    } else if (kind < 0.45) {
      this.#harm.crashAtOneOf(this.#wiped ? [...stages, ...syncStages] : stages, draw);
    } else if (kind < 0.7) {
      this.#harm.partition(draw, lastsMs, () => draw.unit() < 0.4);
    } else if (kind < 0.8) {
      this.#harm.pause(node, lastsMs);
    } else if (kind < 0.88) {
      this.#harm.setLinks(draw.unit() * 0.3);
    } else if (!this.#wiped && this.#byzantine() < toleratedFaults(this.#size)) {
      this.#wiped = true;
      this.#harm.crash(node, lastsMs);
      this.#world.disk(node).wipe();
      this.#harm.crashAtOneOf(syncStages, draw);
    }
  }

  #byzantine = (): number => this.#size - this.#honest;

  /** Asks a node; what it says, and when, goes into the history. */
  #ask(index: number, operation: RegisterOperation, viewsLeft: number): Asked {
    const node = this.#nodes[index];
    const asked: Asked = { done: false, ok: false, inDoubt: false };
    if (node === undefined || node === null || !this.#world.isAlive(index)) {
      return asked;
    }
    const sequence = this.#requests;
    this.#requests += 1;
    const expiresAfterView = node.status().view + viewsLeft;
    const request: Request = { client: `c${sequence % 5}`, sequence, expiresAfterView, operation };
    this.#record('invoke', sequence, operation, valueIn(operation));
    const hear = (answer: Answer): void => {
      if (!asked.done) {
        asked.done = true;
        asked.ok = answer.outcome === 'ok';
        asked.inDoubt = answer.outcome === 'info';
        this.#hear(sequence, operation, request, answer);
      }
    };
    node.submit(request, hear);
    // A client that asks again elsewhere still has it done once.
    const other = this.#nodes[(index + 1) % this.#honest];
    if (sequence % 4 === 0 && other != null) {
      this.#world.clock.after(40, () => {
        if (!asked.done && this.#world.isAlive((index + 1) % this.#honest)) {
          // That this one will not have it says nothing of the first.
          this.#nodes[(index + 1) % this.#honest]?.submit(request, (answer) => answer.outcome === 'ok' && hear(answer));
        }
      });
    }
    return asked;
  }

  #hear(sequence: number, operation: RegisterOperation, request: Request, answer: Answer): void {
    if (answer.outcome === 'fail') {
      this.#dropped.add(sequence);
      return;
    }
    // It may have happened: the operation stays open in the history.
    if (answer.outcome === 'info') {
      return;
    }
    this.#answered += 1;
    const { result, proof } = answer;
    if (sequence % 3 === 0 && this.#crypto === undefined && this.#rules.consensus.answersWhen === 'finalized') {
      const verified = verifyAnswer(this.#world.verifier, { cluster: 'seeds', epoch: 1 }, request, result, proof);
      if (!verified.valid) {
        this.#violations.set('proofs', verified.reason);
      }
    }
    if (result.kind === 'mismatch') {
      this.#record('fail', sequence, operation, valueIn(operation));
    } else if (result.kind === 'value') {
      this.#record('ok', sequence, operation, result.value);
    } else {
      this.#record('ok', sequence, operation, valueIn(operation));
    }
  }

  #record(
    type: 'invoke' | 'ok' | 'fail' | 'info',
    process: number,
    operation: RegisterOperation,
    value: null | string | (string | null)[],
  ): void {
    const time = Math.round(this.#world.clock.monotonicMs() * 1e6);
    const f = operation.kind === 'compare-and-set' ? 'cas' : operation.kind;
    this.#events.push({ index: this.#events.length, process, type, f, key: operation.key, value, time });
  }

  /** A new request at every honest node has to be answered in time, and all have to come to the same block. */
  #checkProgress(): void {
    const { clock } = this.#world;
    const untilMs = clock.monotonicMs() + progressWithinMs;
    // While it reaches no quorum, a node refuses at once.
    this.#world.run({ untilMs, until: () => this.#living().every((node) => node.status().reachesQuorum) });
    const probe = (index: number): Asked => this.#ask(index, { kind: 'read', key: 'k0' }, 5_000);
    const probes = this.#living().map((_, index) => probe(index));
    const isDone = (): boolean => {
      probes.forEach(({ inDoubt }, index) => {
        // Its block came and went while the node took a snapshot: one more will have its answer.
        if (inDoubt) {
          probes[index] = probe(index);
        }
      });
      return probes.every(({ ok }) => ok) && this.#isLevel();
    };
    if (this.#world.run({ untilMs, until: isDone }) !== 'condition') {
      const heads = this.#living().map((node) => JSON.stringify(node.status()));
      this.#violations.set('progress', `no progress within ${progressWithinMs} ms: ${heads.join(' ')}`);
    } else if (this.#malice === null && this.#violations.size === 0) {
      const silentByMs = clock.monotonicMs() + 60_000;
      if (this.#world.run({ until: () => clock.monotonicMs() > silentByMs }) !== 'idle') {
        const heads = this.#living().map((node) => JSON.stringify(node.status()));
        this.#violations.set('silence', `messages or timers go on a minute after all is done: ${heads.join(' ')}`);
      }
    }
  }

  #isLevel(): boolean {
    const heads = this.#living().map((node) => node.status().finalized);
    return heads.every(({ height, digest }) => height === heads[0]?.height && digest === heads[0]?.digest);
  }

  #note(oracle: Oracle, verdict: Verdict): void {
    if (verdict.verdict === 'fail') {
      this.#violations.set(oracle, verdict.reason);
    }
  }
}
