import { type Checker, fail, isFaultEvent, pass } from '@qflow/checkers';
import {
  at,
  type ClusterNode,
  type Experiment,
  type Fault,
  messageOf,
  NodeDidNotStart,
  type ProcessControl,
  refuseConnections,
  type Service,
  startTimeoutMs,
} from '@qflow/core';
import type { Application } from './application.ts';
import { appExperiment, WITHIN_MS } from './experiment.ts';
import { attemptMsOf, POLL_MS, type UsualStart, usualStarts } from './first-calls.ts';

const FAULT = 'start-without';
/** The outage goes on after the first attempt, so that a few retries are used up: by a process that serves, and at most by one that waits. */
const RETRIES_MS = { serving: 1_500, waiting: 10_000 };
/** A process may still exit over an attempt to connect that began during the outage. */
const AFTERMATH_MS = 2_000;

/** How the start of each node ended. `late`: it neither served nor exited once its dependency was back. `error`: the run could not start it. */
type Starts = Readonly<Record<string, 'ready' | 'exited' | 'late' | { readonly error: string }>>;

type Captured = {
  readonly starts: Starts;
  /** When each node first calls the dependency in a usual start. */
  readonly firstCallsMs: Readonly<Record<string, number | null>>;
  readonly outageMs: number;
  /** The time that a start had from the return of the dependency. */
  readonly allowedMs: number;
  /** Why the outage was not as planned. */
  readonly problem: string | null;
};

/** The suite `startup`. An orchestrator restarts a dependency at once, and a server that runs already cannot be killed. */
export function startupSuite({ services, hosting, requests }: Application): readonly Experiment[] {
  const { environment = 'processes', startsWithinMs } = hosting.target;
  if (environment === 'kubernetes') return [];
  const own = services.filter(({ external }) => external !== true);
  return own
    .filter(({ role }) => role === 'dependency')
    .map((dependency) => {
      const callers = own.filter(
        (one) => one !== dependency && (one.role !== 'dependency' || one.calls?.includes(dependency.name)),
      );
      const fault = startWithout(
        dependency,
        callers,
        { startsWithinMs: startTimeoutMs({ startsWithinMs }), withinMs: requests.promises?.within ?? WITHIN_MS },
        environment,
      );
      const experiment = appExperiment({
        name: `startup/${dependency.name}-down`,
        question: `Does the application come to serve when it starts while ${dependency.name} is down?`,
        expectation: 'A process may exit, and is then started again. Service returns, and every promise holds.',
        timeline: [at(0, fault, { lastsMs: AFTERMATH_MS })],
        checks: [startsOrExits(dependency)],
      });
      return { ...experiment, onlyIfNamed: true, allowsExits: true };
    });
}

/** Kills a dependency and its callers, and starts them in the wrong order. The removal starts each one that is not running. */
function startWithout(
  dependency: Service,
  callers: readonly Service[],
  { startsWithinMs, withinMs }: { readonly startsWithinMs: number; readonly withinMs: number },
  environment: string,
): Fault {
  const nodes = { names: [dependency, ...callers].flatMap((service) => service.nodes) };
  const names = callers.map(({ name }) => name).join(', ');
  return {
    name: FAULT,
    wording: { cluster: `${names} started while ${dependency.name} was down` },
    data: { kind: FAULT, nodes },
    needs: ['processes.kill', 'processes.restart'],
    nodes,
    restartsItself: true,
    timeoutMs: 10 * Math.max(startsWithinMs, withinMs),
    describe: () => `start ${names} while ${dependency.name} is down`,
    links: () =>
      callers.flatMap((caller) => caller.nodes.flatMap((from) => dependency.nodes.map((to) => ({ from, to })))),

    async inject(cluster, victims, healing) {
      const { processes, clock, restartsWithinMs = startsWithinMs } = cluster;
      if (processes === undefined) throw new Error('this cluster has no processes');
      const isDependency = ({ name }: ClusterNode): boolean => dependency.nodes.includes(name);
      const [late, early] = [victims.filter(isDependency), victims.filter((node) => !isDependency(node))];
      const waitsMs = Math.min(RETRIES_MS.waiting, restartsWithinMs / 2);
      const control = healing.scope();
      await Promise.all(early.map(({ name }) => control.register({ undo: 'processes.start', node: name })));
      await Promise.all(early.map((node) => processes.kill(node)));
      // The sidecar of a container counts too late for the first calls.
      const calls = environment === 'docker' ? undefined : cluster.links?.calls;
      const usual = await usualStarts(cluster, calls, early, dependency, waitsMs);
      await control.now();

      await Promise.all(victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })));
      // The callers go first, so that none exits over the loss of its connections.
      await Promise.all(early.map((node) => processes.kill(node)));
      await Promise.all(late.map((node) => processes.kill(node)));
      // A proxy outlives its dependency, and a start that waits for the port would go on too early. A killed container has no proxy.
      const closedPorts = healing.scope();
      const links = environment === 'processes' ? await cluster.links?.calls?.traffic() : undefined;
      if (links?.some(({ to }) => dependency.nodes.includes(to))) {
        await refuseConnections({ nodes: { names: dependency.nodes } }).inject(cluster, late, closedPorts);
      }

      const beganNs = clock.nowNs();
      const elapsedMs = (): number => (clock.nowNs() - beganNs) / 1e6;
      const endsMs: number[] = [];
      let deadlineMs = Number.POSITIVE_INFINITY;
      const start = (node: ClusterNode): Promise<Starts[string]> =>
        processes.start(node, { mayGoOn: () => elapsedMs() < deadlineMs }).then(() => 'ready', failureOf);
      const starts = early.map((node, place) => start(node).finally(() => (endsMs[place] = elapsedMs())));
      const hasTried = (one: UsualStart, place: number): boolean =>
        elapsedMs() >= attemptMsOf(one, endsMs[place]) + (place in endsMs ? RETRIES_MS.serving : waitsMs);
      try {
        while (!usual.every(hasTried)) await clock.sleep(POLL_MS);
        const problem = await bringBack(processes, late);
        await closedPorts.now();
        const outageMs = Math.round(elapsedMs());
        // A pause that doubles has grown to the length of the outage.
        const allowedMs = Math.max(restartsWithinMs, withinMs) + outageMs;
        deadlineMs = problem === null ? outageMs + allowedMs : 0;
        // One process may wait for another that has exited.
        await Promise.all(early.map(async (node, place) => (await starts[place]) === 'exited' && start(node)));
        const byNode = <Value>(values: readonly Value[]) =>
          Object.fromEntries(early.map(({ name }, place) => [name, values[place]!]));
        const firstCallsMs = byNode(usual.map(({ firstCallMs }) => firstCallMs && Math.round(firstCallMs)));
        return {
          starts: byNode(await Promise.all(starts)),
          firstCallsMs,
          outageMs,
          allowedMs,
          problem,
        } satisfies Captured;
      } finally {
        deadlineMs = 0;
      }
    },

    async prove(_cluster, _victims, captured) {
      const { problem, ...evidence } = captured as Captured;
      for (const [node, end] of Object.entries(evidence.starts)) {
        if (typeof end === 'object') return { proved: false, reason: `the run could not start ${node}: ${end.error}` };
      }
      if (problem !== null) return { proved: false, reason: problem };
      const hasTried = Object.entries(evidence.starts).some(
        ([node, end]) => end !== 'ready' || evidence.firstCallsMs[node] !== null,
      );
      return hasTried
        ? { proved: true, evidence }
        : { proved: false, reason: `neither the start of ${names} nor the requests after it call ${dependency.name}` };
    },
  };
}

/** Starts the nodes of the dependency. Resolves with the reason why the outage does not count, or null. */
async function bringBack(processes: ProcessControl, nodes: readonly ClusterNode[]): Promise<string | null> {
  const problems = nodes.map(async (node) =>
    (await processes.state(node)) === 'gone'
      ? processes.start(node).then(() => null, messageOf)
      : `${node.name} did not stay down`,
  );
  return (await Promise.all(problems)).find((problem) => problem !== null) ?? null;
}

const failureOf = (thrown: unknown): Starts[string] =>
  thrown instanceof NodeDidNotStart && thrown.failure !== null ? thrown.failure : { error: messageOf(thrown) };

const startsOrExits = ({ name }: Service): Checker => ({
  name: 'starts-or-exits',
  meaning: 'A process that starts without its dependency serves once that is back, or exits.',
  category: 'recovery',
  isFinalOnceFailed: true,
  advice:
    'Give the first connection a timeout, and then try again or exit: a supervisor does not restart a process that hangs. If it only pauses for longer, state promises.within.',
  check({ events }) {
    const proofs = events.filter(isFaultEvent).filter(({ f, phase }) => f === FAULT && phase === 'proved');
    const startsIn = ({ value }: (typeof proofs)[number]): Starts => Object(value).evidence.starts;
    const hanging = proofs.flatMap((proof) =>
      Object.keys(startsIn(proof)).filter((node) => startsIn(proof)[node] === 'late'),
    );
    if (hanging.length === 0) return pass();
    return fail(
      `${[...new Set(hanging)].join(', ')} neither served nor exited in the ${Math.round(Object(proofs[0]!.value).evidence.allowedMs / 1_000)} s after ${name} was ready again`,
      proofs.map((one) => ({ ...one })),
    );
  },
});
