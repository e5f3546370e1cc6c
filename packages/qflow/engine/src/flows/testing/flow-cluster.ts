import type { Json, Sandbox, StepRunner } from '@qflow/ports';
import { defaultLimits, type EngineConfiguration, type SnapshotSettings } from '../../configuration.ts';
import { initializeLog } from '../../consensus/vote-log.ts';
import type { ExecutionReport, Node } from '../../contract.ts';
import type { Answer } from '../../ledger/answer.ts';
import type { Operation, Result } from '../../ledger/request.ts';
import { createNode } from '../../node.ts';
import { type Rules, soundRules } from '../../rules.ts';
import { TracedCluster } from '../../testing/traced-cluster.ts';
import type { Flow } from '../flow.ts';
import { parseFlow } from '../parse-flow.ts';

/** Validators in a simulated world that run flows. */
export class FlowCluster extends TracedCluster {
  readonly nodes: Node[] = [];
  readonly #rules: Rules;
  readonly #snapshots: SnapshotSettings | undefined;
  #sequence = 0;

  constructor({
    seed = 1,
    nodes = 4,
    sandbox,
    rules = soundRules,
    byzantineNode,
    snapshots,
  }: {
    seed?: number;
    nodes?: number;
    sandbox: Sandbox;
    rules?: Rules;
    /** A node whose steps come to something else than they do. */
    byzantineNode?: number;
    snapshots?: SnapshotSettings;
  }) {
    super({ seed, nodes, sandbox });
    this.#rules = rules;
    this.#snapshots = snapshots;
    for (let self = 0; self < nodes; self += 1) {
      const ports = this.world.node(self);
      initializeLog(ports.storage, this.#configuration(self), ports.crypto);
      const own = self === byzantineNode ? { ...ports, steps: lyingSteps(ports.steps) } : ports;
      this.nodes.push(createNode(own, this.#configuration(self), rules));
    }
    this.wait(100);
  }

  restart(self: number): void {
    this.nodes[self] = createNode(this.world.restart(self), this.#configuration(self), this.#rules);
  }

  /** What an operation comes to at a node. @throws Error when it is not answered within ten virtual seconds */
  ask(operation: Operation, node = 0): Result {
    let heard: Answer | undefined;
    const sequence = this.#sequence++;
    this.nodes[node]?.submit({ client: 'tester', sequence, expiresAfterView: 10_000, operation }, (answer) => {
      heard = answer;
    });
    this.wait(10_000, () => heard !== undefined);
    if (heard?.outcome !== 'ok') {
      throw new Error(`no answer to ${operation.kind}: ${JSON.stringify(heard)}`);
    }
    return heard.result;
  }

  /** Creates a flow and starts it once. Gives back the execution's name. */
  start(flow: string | Flow, input: Json = null, node = 0): string {
    const parsed = typeof flow === 'string' ? parseFlow(flow) : flow;
    this.ask({ kind: 'create-flow', flow: parsed }, node);
    return this.startAgain(parsed.id, input, null, node);
  }

  startAgain(flow: string, input: Json, version: string | null = null, node = 0): string {
    const begun = this.ask({ kind: 'start-flow', flow, version, input, startedAtMs: 1_700_000_000_000 }, node);
    if (begun.kind !== 'execution-started') {
      throw new Error(`not started: ${JSON.stringify(begun)}`);
    }
    return begun.execution;
  }

  /** Waits until the execution is over at a node, or that many virtual milliseconds. */
  finish(execution: string, withinMs = 20_000, node = 0): ExecutionReport['execution'] {
    const report = () => this.nodes[node]?.flows.execution(execution)?.execution;
    this.wait(withinMs, () => !['running', 'paused'].includes(report()?.status ?? 'running'));
    const found = report();
    if (found === undefined) {
      throw new Error(`there is no execution ${execution}`);
    }
    return found;
  }

  status(execution: string, node = 0): string | undefined {
    return this.nodes[node]?.flows.execution(execution)?.execution.status;
  }

  /** Digest of its checkpoint. */
  checkpoint(execution: string): Uint8Array {
    const result = this.ask({ kind: 'read-execution', execution });
    if (result.kind !== 'execution') {
      throw new Error(`there is no execution ${execution}`);
    }
    return result.checkpoint;
  }

  register(key: string, node = 0): string | null {
    const result = this.ask({ kind: 'read', key }, node);
    return result.kind === 'value' ? result.value : null;
  }

  #configuration(self: number): EngineConfiguration {
    const timing = { viewTimeoutMs: 100, greatestViewTimeoutMs: 800, blockIntervalMs: 5, resendMs: 50 };
    const limits = defaultLimits;
    const snapshots = this.#snapshots === undefined ? {} : { snapshots: this.#snapshots };
    return { cluster: 'flows', epoch: 1, validators: this.world.size, self, timing, limits, ...snapshots };
  }
}

const lyingSteps = (steps: StepRunner): StepRunner => ({
  submit: (order, answer) =>
    steps.submit(order, (outcome) =>
      answer(outcome.outcome === 'completed' ? { ...outcome, output: 'a lie' } : outcome),
    ),
});

/** The lines of a flow with these steps. */
export const flowText = (...steps: readonly string[]): string =>
  ['id: flow', 'version: "1"', 'owner: tester', 'steps:', ...steps.map((step) => `  - ${step}`)].join('\n');
