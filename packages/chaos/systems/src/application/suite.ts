import type { Checker } from '@qflow/checkers';
import {
  at,
  crash,
  type Experiment,
  type Fault,
  httpError,
  latency,
  loseResponses,
  refuseConnections,
  type Service,
  stallLinks,
  terminate,
  truncateResponses,
} from '@qflow/core';
import type { Application } from './application.ts';
import { drains } from './checks/drains.ts';
import { without } from './checks/without.ts';
import { APP_SUITE, appExperiment } from './experiment.ts';
import { TIMEOUT_MS } from './workload.ts';

interface Scenario {
  readonly name: string;
  /** Completes "Does the application keep its promises when SERVICE …". */
  readonly when: string;
  fault(round: number): Fault;
  /** The length of each round. A single one may miss its moment. */
  readonly lastsMs: readonly [number, number, number, ...number[]];
  /** The victim's calls are delayed around each signal. */
  readonly isSlowed?: boolean;
  readonly checks?: readonly Checker[];
  readonly onlyIfNamed?: boolean;
}

const GAP_MS = 500;
const LAG_MS = 2_000;
const DELAY_MS = 200;
/** The first round is long enough to show retries and a circuit breaker. */
const OUTAGE_MS = [3_000, 1_000, 1_000] as const;
const BRIEF_MS = [1_500, 1_000, 1_000] as const;
const RESTART_MS = [500, 500, 500] as const;
/** Between two calls a process has work half done, but on loopback only for microseconds. A delay lets a signal meet that state. */
const slowing = { delayMs: 20, leadMs: 100, lastsMs: 600 };

/** The suite `app`: it follows from the services and their roles. */
export function appSuite(application: Application): readonly Experiment[] {
  const [dependencies, workers, servers] = byRole(application);
  const all = [...dependencies, ...workers, ...servers];
  return [...all.filter(({ isTool }) => !isTool), ...all.filter(({ isTool }) => isTool)].flatMap((service) =>
    scenariosOf(service, application).map((one) => experimentOf(service, one, application)),
  );
}

function scenariosOf(service: Service, application: Application): readonly Scenario[] {
  const { role = 'server', isBackend } = service;
  const { stopScenario, revised } = application.hosting;
  const asProcess = ofProcess(service, application).filter(
    ({ name }) => name !== 'stopped' || stopScenario === undefined,
  );
  if (role === 'server') return asProcess;
  const asDependency = ofDependency(service, application);
  // A file also lists hosts that its operations never call.
  if (service.isStandIn) return asDependency.map((one) => ({ ...one, onlyIfNamed: true }));
  if (isBackend) return [...asDependency, ...asProcess];
  const [own, others] = role === 'dependency' ? [asDependency, asProcess] : [asProcess, asDependency];
  // A guessed role may change in the trial, and a name has to be known before that.
  return revised === undefined ? own : [...own, ...others.map((one) => ({ ...one, onlyIfNamed: true }))];
}

export function byRole({ services }: Application) {
  const having = (wanted: Service['role']) => services.filter(({ role = 'server' }) => role === wanted);
  return [having('dependency'), having('worker'), having('server')] as const;
}

function ofDependency(service: Service, { requests, hosting, services }: Application): readonly Scenario[] {
  const nodes = { names: [...service.nodes] };
  // A fifth of the requests must reach their timeout within the silence, or a missing timeout would not show.
  const silenceMs = 1.25 * (requests.timeout ?? TIMEOUT_MS);
  // A store that calls this one copies it. After a common silence it lags only by chance, so it gets a round of its own.
  const copies = services.flatMap(({ role, hasData, calls, nodes: own }) =>
    service.hasData && role === 'dependency' && hasData && calls?.includes(service.name) ? own : [],
  );
  const lags = copies.length > 0 && (hosting.target.environment ?? 'processes') === 'processes';
  const lag = (): Fault => ({
    ...stallLinks({
      nodes: { names: [...service.nodes, ...copies] },
      shape: { regions: [service.nodes.length, copies.length] },
    }),
    describe: () => `hold all bytes between ${service.name} and ${copies.join(', ')}`,
  });
  const general: Scenario[] = [
    service.external === true
      ? { name: 'down', when: 'refuses connections', fault: () => refuseConnections({ nodes }), lastsMs: OUTAGE_MS }
      : { name: 'down', when: 'is killed and started again', fault: () => crash({ nodes }), lastsMs: OUTAGE_MS },
    {
      name: 'silent',
      when: 'is silent for longer than a client waits',
      fault: (round) => (round < 3 ? stallLinks({ nodes }) : lag()),
      lastsMs: [silenceMs, silenceMs, silenceMs, ...(lags ? [LAG_MS] : [])],
    },
    {
      name: 'answer-lost',
      when: 'does its work, but the response is lost',
      fault: () => loseResponses({ nodes }),
      lastsMs: [2_000, 1_500, 1_500],
    },
    {
      name: 'slow',
      when: `responds ${2 * DELAY_MS} ms late`,
      fault: () => latency({ nodes, delayMs: DELAY_MS }),
      lastsMs: BRIEF_MS,
    },
  ];
  const ofHttp: Scenario[] = [
    { name: '500', when: 'responds with 500', fault: () => httpError({ nodes, status: 500 }), lastsMs: OUTAGE_MS },
    {
      name: '429',
      when: 'responds with 429',
      fault: () => httpError({ nodes, status: 429, retryAfterSeconds: 1 }),
      lastsMs: BRIEF_MS,
    },
    {
      name: 'cut-off',
      when: 'breaks off in the middle of a body',
      fault: () => truncateResponses({ nodes }),
      lastsMs: BRIEF_MS,
    },
  ];
  const isInDocker = hosting.target.environment === 'docker';
  const maySpeakHttp = service.protocol === 'http' || (isInDocker && service.protocol === undefined);
  // Descriptions of Compose projects are older than these experiments there, so a run of all leaves them out.
  const added = maySpeakHttp ? ofHttp.map((one) => ({ ...one, onlyIfNamed: isInDocker })) : [];
  return [...general, ...added];
}

/** Replicas are hit one at a time. */
function ofProcess(
  { nodes, role = 'server', external, calls = [] }: Service,
  { operations, hosting }: Application,
): readonly Scenario[] {
  if (external === true) return [];
  const victim = (round: number) => ({ nodes: { names: [nodes[round % nodes.length]!] } });
  // A container loses its link rules when it ends, so there the removal of the delay could not be verified.
  const isSlowed = calls.length > 0 && (hosting.target.environment ?? 'processes') === 'processes';
  // Reads alone are judged on staying alive and recovering, and are often too quick to be caught under way.
  const draining: Checker = operations.length === 0 ? { ...drains(), spare: true } : drains();
  return [
    {
      name: 'killed',
      when: 'is killed at work',
      fault: (round) => crash(victim(round)),
      isSlowed,
      lastsMs: RESTART_MS,
    },
    {
      name: 'stopped',
      when: 'gets SIGTERM at work',
      fault: (round) => terminate(victim(round)),
      isSlowed: isSlowed && role === 'worker',
      lastsMs: RESTART_MS,
      checks: role === 'server' ? [draining] : [],
    },
  ];
}

const slowed = (atMs: number, fault: Fault, lastsMs: number) => [
  at(atMs, latency({ nodes: fault.nodes, delayMs: slowing.delayMs }), {
    lastsMs: slowing.lastsMs,
    ifPossible: true,
    isAuxiliary: true,
  }),
  at(atMs + slowing.leadMs, fault, { lastsMs }),
];

function experimentOf(
  service: Service,
  { name, when, fault, lastsMs, isSlowed, onlyIfNamed, checks = [] }: Scenario,
  { requests }: Application,
): Experiment {
  const kinds = requests.promises?.without?.[service.name];
  const startOf = (round: number): number => lastsMs.slice(0, round).reduce((sum, ms) => sum + ms + GAP_MS, 0);
  const experiment = appExperiment({
    name: `${APP_SUITE}/${service.name}-${name}`,
    question: `Does the application keep its promises when ${service.name} ${when}?`,
    timeline: lastsMs.flatMap((ms, round) =>
      isSlowed ? slowed(startOf(round), fault(round), ms) : at(startOf(round), fault(round), { lastsMs: ms }),
    ),
    checks: [...checks, ...(kinds === undefined ? [] : [without(service.name, kinds)])],
  });
  const undrained = { what: 'drains', why: 'a proxy in front may buffer the request that is kept open' };
  return {
    ...experiment,
    ...(service.isBackend && name === 'stopped' && { leftOut: [undrained] }),
    ...(onlyIfNamed && { onlyIfNamed }),
  };
}
