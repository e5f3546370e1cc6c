import { agreement, exactlyOnce, type HistoryEvent, type Verdict } from '@qflow/checkers';
import {
  type Answer,
  createNode,
  defaultLimits,
  type EngineConfiguration,
  initializeLog,
  type Node,
  type Operation,
  parseFlow,
  type Rules,
  soundRules,
} from '@qflow/engine';
import type { Ports, Random } from '@qflow/ports';
import { createWorld, idealVoters, type World } from '@qflow/simulation';
import { Harm } from './harm.ts';
import { lyingSteps, unsteadySteps } from './lying-steps.ts';
import { scriptedSandbox } from './scripted-sandbox.ts';

/** What may go wrong in a run, each judged on its own. */
export type FlowOracle = 'exactly-once' | 'effects' | 'completed' | 'agreement' | 'accused' | 'silence';

export interface FlowRun {
  readonly seed: number;
  readonly nodes: number;
  readonly lying: boolean;
  /** What was violated, and how. Empty when all is well. */
  readonly violations: ReadonlyMap<FlowOracle, string>;
  readonly executions: number;
  readonly effects: number;
  readonly reassigned: number;
  readonly gaveUp: number;
  readonly evidence: number;
  /** Byzantine nodes that came into quarantine. */
  readonly caught: number;
  readonly fingerprint: string;
}

export interface FlowRunSettings {
  readonly seed: number;
  readonly rules?: Rules;
}

const timing = { viewTimeoutMs: 120, greatestViewTimeoutMs: 960, blockIntervalMs: 10, resendMs: 60 };
/** Virtual time after the heal within which every execution has to be over. */
const completedWithinMs = 60_000;

const policy = 'retryPolicy: { maxAttempts: 12, backoffMs: 20, greatest: 100 }';
const append = (key: string, value: string, more = ''): string =>
  `source: '{"effects":[{"kind":"append","key":"${key}-{n}","value":"${value}"}]${more}}', ${policy}`;

/** Has every type of step but a module; its effects are not idempotent, so each that is lost or doubled shows. */
const flow = parseFlow(`
id: seeds
version: "1"
owner: tester
steps:
  - { id: first, type: task, onSuccess: both, ${append('log', 'a', ',"failsUntil":2,"takesMs":5')} }
  - { id: both, type: parallel, branches: [left, right], onSuccess: wait }
  - { id: left, type: task, onSuccess: left2, ${append('left', 'l', ',"takesMs":9')} }
  - { id: left2, type: task, ${append('left', 'm')} }
  - { id: right, type: condition, condition: { compare: { path: input.even, is: equal, value: true } }, onSuccess: even, onFailure: odd }
  - { id: even, type: task, ${append('right', 'e')} }
  - { id: odd, type: task, ${append('right', 'o', ',"takesMs":20')} }
  - { id: wait, type: event-trigger, event: go, onSuccess: then }
  - { id: then, type: task, onSuccess: never, ${append('log', 'w')} }
  - { id: never, type: event-trigger, event: never, timeout: 200, onSuccess: last, onFailure: last }
  - { id: last, type: task, ${append('log', 'f')} }
`);

const expected = (n: number): Readonly<Record<string, string>> => ({
  [`log-${n}`]: 'awf',
  [`left-${n}`]: 'lm',
  [`right-${n}`]: n % 2 === 0 ? 'e' : 'o',
});

const stages = ['attested', 'step-started', 'step-finished', 'leg-committed', 'execution-started', 'vote'];

/** Executions of one flow through crashes, restarts, losses and partitions, with or without a lying executor. */
export function runFlows(settings: FlowRunSettings): FlowRun {
  const run = new Run(settings);
  run.harm();
  return run.judge();
}

class Run {
  readonly #seed: number;
  readonly #rules: Rules;
  readonly #size: number;
  readonly #world: World;
  readonly #lying: boolean;
  readonly #nodes: (Node | null)[] = [];
  readonly #events: HistoryEvent[] = [];
  readonly #violations = new Map<FlowOracle, string>();
  readonly #harmMs: number;
  readonly #harm: Harm;
  readonly #counts = { reassigned: 0, gaveUp: 0, evidence: 0, caught: 0, effects: 0 };
  #sequence = 0;
  #started = 0;

  constructor({ seed, rules = soundRules }: FlowRunSettings) {
    this.#seed = seed;
    this.#rules = rules;
    this.#size = seed % 3 === 0 ? 7 : 4;
    this.#world = createWorld({
      seed,
      nodes: this.#size,
      ...(seed % 2 === 0 ? { crypto: idealVoters } : {}),
      transport: { silenceDetectedMs: 150 },
      sandbox: scriptedSandbox,
    });
    const draw = this.#world.random.stream('shape');
    this.#lying = draw.unit() < 0.4;
    this.#harmMs = draw.between(800, 2_000);
    this.#harm = new Harm(this.#world, {
      start: (node, ports) => this.#start(node, ports),
      greatest: { delayMs: 8, jitterMs: 10, awayMs: 400 },
      recorded: this.#events,
    });
    this.#harm.setLinks(draw.unit() < 0.5 ? draw.unit() * 0.15 : 0);
    this.#listen();
    for (let index = 0; index < this.#size; index += 1) {
      const ports = this.#world.node(index);
      initializeLog(ports.storage, this.#configuration(index), ports.crypto);
      this.#start(index, ports);
    }
  }

  harm(): void {
    const { clock } = this.#world;
    const draw = this.#world.random.stream('faults');
    const work = this.#world.random.stream('work');
    const repeat = (delayMs: () => number, action: () => void): void => {
      const again = (): void => {
        if (clock.monotonicMs() < this.#harmMs) {
          action();
          clock.after(delayMs(), again);
        }
      };
      clock.after(delayMs(), again);
    };
    clock.after(40, () => this.#ask(0, { kind: 'create-flow', flow }));
    repeat(
      () => draw.between(20, 200),
      () => this.#disturb(draw),
    );
    repeat(
      () => work.between(20, 120),
      () => this.#work(work),
    );
    this.#world.run({ untilMs: this.#harmMs });
  }

  judge(): FlowRun {
    this.#harm.heal();
    this.#finish();
    const history = { events: this.#events };
    this.#note('agreement', agreement().check(history));
    this.#note('exactly-once', exactlyOnce().check(history));
    return {
      seed: this.#seed,
      nodes: this.#size,
      lying: this.#lying,
      violations: this.#violations,
      executions: this.#node().flows.executions().executions.length,
      ...this.#counts,
      fingerprint: this.#world.fingerprint(),
    };
  }

  #configuration(self: number): EngineConfiguration {
    const limits = { ...defaultLimits, requestsPerBlock: 16 };
    return { cluster: 'flow-seeds', epoch: 1, validators: this.#size, self, timing, limits };
  }

  #start(index: number, ports: Ports): void {
    const random = ports.random.stream('steps');
    const isByzantine = this.#lying && index === this.#size - 1;
    const steps = isByzantine ? lyingSteps(ports.steps, random) : unsteadySteps(ports, random, this.#harmMs);
    this.#nodes[index] = createNode({ ...ports, steps }, this.#configuration(index), this.#rules);
  }

  #listen(): void {
    this.#world.onTrace(({ atMs, node, event, value }) => {
      this.#harm.hear(node, event);
      const honest = !this.#lying || node < this.#size - 1;
      if (event === 'started' || event === 'finalized' || event === 'applied') {
        const time = Math.round(atMs * 1e6);
        this.#events.push({ index: this.#events.length, type: 'event', node: `n${node}`, event, value, honest, time });
      }
      const fields = value as { readonly accused?: number; readonly claim?: string };
      this.#counts.effects += event === 'applied' && node === 0 ? 1 : 0;
      this.#counts.reassigned += event === 'step-reassigned' ? 1 : 0;
      this.#counts.gaveUp += event === 'leg-committed' && fields.claim === 'gave-up' && node === 0 ? 1 : 0;
      if (event === 'evidence' && honest) {
        this.#counts.evidence += 1;
        if (!this.#lying || fields.accused !== this.#size - 1) {
          this.#violations.set('accused', `n${node} accuses n${fields.accused}: ${JSON.stringify(value)}`);
        }
      }
      const { seat } = value as { readonly seat?: number };
      if (event === 'seat-quarantined') {
        this.#counts.caught += node === 0 ? 1 : 0;
        if (!this.#lying || seat !== this.#size - 1) {
          this.#violations.set('accused', `n${seat} is honest, and in quarantine`);
        }
      }
      if (event === 'halted') {
        this.#violations.set('agreement', `n${node} halted: ${JSON.stringify(value)}`);
      }
    });
  }

  #disturb(draw: Random): void {
    const node = draw.between(0, this.#size - 1);
    const lastsMs = draw.between(20, 500);
    const kind = draw.unit();
    if (kind < 0.25) {
      this.#harm.crash(node, lastsMs);
    } else if (kind < 0.55) {
      this.#harm.crashAtOneOf(stages, draw);
    } else if (kind < 0.75) {
      this.#harm.partition(draw, lastsMs);
    } else if (kind < 0.85) {
      this.#harm.pause(node, lastsMs);
    } else {
      this.#harm.setLinks(draw.unit() * 0.25);
    }
  }

  #work(draw: Random): void {
    const node = draw.between(0, this.#size - 1);
    const kind = draw.unit();
    if (kind < 0.5) {
      const n = this.#started;
      this.#started += 1;
      const input = { n, even: n % 2 === 0 };
      const startedAtMs = 1_700_000_000_000;
      const isForged = draw.unit() < 0.3;
      this.#ask(node, { kind: 'start-flow', flow: 'seeds', version: null, input, startedAtMs }, (answer) => {
        if (isForged) {
          this.#forge(node, n, answer);
        }
      });
    } else if (kind < 0.7) {
      this.#ask(node, { kind: 'publish-event', event: 'go', payload: this.#sequence });
    } else {
      this.#control(node, draw);
    }
  }

  /** A client hands in results that nobody computed. */
  #forge(node: number, n: number, answer: Answer): void {
    if (answer.outcome === 'ok' && answer.result.kind === 'execution-started') {
      const { execution, checkpoint: before } = answer.result;
      const effects = [{ kind: 'append', key: `log-${n}`, value: 'forged' }] as const;
      const outcome = { kind: 'completed', output: 'forged', effects } as const;
      const results = [{ cursor: 0, step: 'first', attempt: 1, outcome }];
      this.#ask(node, { kind: 'commit-leg', execution, before, claim: 'results', results, proof: new Uint8Array(32) });
    }
  }

  /** Pauses or resumes some execution that the node knows. */
  #control(node: number, draw: Random): void {
    const known = this.#world.isAlive(node) ? this.#nodes[node]?.flows.executions().executions : undefined;
    const some = known?.[draw.between(0, Math.max(0, known.length - 1))];
    if (some !== undefined) {
      const control = some.status === 'paused' ? 'resume' : 'pause';
      this.#ask(node, { kind: 'control-execution', execution: some.id, control });
    }
  }

  #ask(index: number, operation: Operation, hear: (answer: Answer) => void = () => undefined): void {
    const node = this.#nodes[index];
    if (node !== undefined && node !== null && this.#world.isAlive(index)) {
      const sequence = this.#sequence;
      this.#sequence += 1;
      const expiresAfterView = node.status().view + 5_000;
      node.submit({ client: `c${sequence % 5}`, sequence, expiresAfterView, operation }, hear);
    }
  }

  #node(): Node {
    return this.#nodes[0] as Node;
  }

  /** Every execution has to come to its end, and its effects are compared with those of one sound run. */
  #finish(): void {
    const { clock } = this.#world;
    const untilMs = clock.monotonicMs() + completedWithinMs;
    const isOver = (): boolean =>
      this.#nodes.every((node) =>
        node?.flows.executions().executions.every(({ status }) => status !== 'running' && status !== 'paused'),
      );
    const push = (): void => {
      for (const { id } of this.#node().flows.executions({ status: 'paused' }).executions) {
        this.#ask(0, { kind: 'control-execution', execution: id, control: 'resume' });
      }
      this.#ask(0, { kind: 'publish-event', event: 'go', payload: this.#sequence });
      clock.after(500, push);
    };
    // Requests of before the heal are still on their way.
    this.#world.run({ untilMs: clock.monotonicMs() + 3_000 });
    push();
    if (this.#world.run({ untilMs, until: isOver }) !== 'condition') {
      const stuck = this.#node().flows.executions({ status: 'running' }).executions;
      this.#violations.set(
        'completed',
        `not over within ${completedWithinMs} ms: ${JSON.stringify(stuck.slice(0, 3))}`,
      );
    }
    for (const { id } of this.#node().flows.executions().executions) {
      this.#checkEffects(id);
    }
  }

  #checkEffects(id: string): void {
    const execution = this.#node().flows.execution(id)?.execution;
    if (execution === undefined) {
      this.#violations.set('completed', `execution ${id} is gone`);
      return;
    }
    const { n } = execution.input as { n: number };
    if (execution.status !== 'completed' && !this.#violations.has('completed')) {
      this.#violations.set('completed', `execution ${n} is ${execution.status}: ${JSON.stringify(execution.failure)}`);
    }
    for (const [key, content] of Object.entries(expected(n))) {
      let heard: Answer | undefined;
      this.#ask(0, { kind: 'read', key }, (answer) => {
        heard = answer;
      });
      this.#world.run({ untilMs: this.#world.clock.monotonicMs() + 5_000, until: () => heard !== undefined });
      const value = heard?.outcome === 'ok' && heard.result.kind === 'value' ? heard.result.value : undefined;
      if (value !== content && execution.status === 'completed') {
        this.#violations.set('effects', `${key} holds ${JSON.stringify(value)}, not ${JSON.stringify(content)}`);
      }
    }
  }

  #note(oracle: FlowOracle, verdict: Verdict): void {
    if (verdict.verdict === 'fail') {
      this.#violations.set(oracle, verdict.reason);
    }
  }
}
