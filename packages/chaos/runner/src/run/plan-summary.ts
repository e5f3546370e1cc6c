import {
  clusterNodesOf,
  conditionsOf,
  describeFault,
  describeStop,
  type Experiment,
  groupBy,
  type Obstacle,
  type StopCondition,
  scheduleOf,
  suiteOf,
  toleranceOf,
  worstByService,
} from '@qflow/core';
import { uniq } from 'es-toolkit/array';
import type { RunRequest } from '../request/request.ts';
import { obstacleWords } from './not-run.ts';

export interface Planned {
  readonly experiment: Experiment;
  /** Why it cannot run. */
  readonly obstacle: Obstacle | null;
}

const WIDTH = 120;
/** More experiments than this are listed by suite. */
const MOST_ROWS = 24;
const MOST_REASONS = 4;

/** The plan of many experiments in two screens. The commands and stop conditions of the user are never shortened. */
export function summaryOf(planned: readonly Planned[], request: RunRequest): readonly string[] {
  const runnable = planned.filter(({ obstacle }) => obstacle === null).map(({ experiment }) => experiment);
  return [
    ...(runnable.length > MOST_ROWS ? bySuite(runnable) : oneByOne(runnable, request)),
    ...notRunnable(planned),
    '',
    ...(runnable.length === 0 ? [] : [...safety(runnable, request), '']),
    'For timelines, checks, undo steps and every reason, name one experiment or add --details.',
  ];
}

/** The command of each service, or else that of the first node. */
export function startLines({ target, environment }: RunRequest): readonly string[] {
  if (environment.commands === undefined) return [];
  const nodes = clusterNodesOf(target, target.attached?.nodes ?? 1);
  return nodes.flatMap(({ name, service, index }) => {
    const isReplica = service !== undefined && nodes[index - 1]?.service === service;
    const line = isReplica ? undefined : target.commandLine?.(index);
    return line === undefined ? [] : `${service ?? (nodes.length > 1 ? name : 'start')}: ${line}`;
  });
}

/** Every draw uses its opportunity: the worst that any seed could choose. */
const worstSchedule = (experiment: Experiment, { settings }: RunRequest) =>
  scheduleOf(experiment, settings, { unit: () => 0 });

function oneByOne(experiments: readonly Experiment[], request: RunRequest): readonly string[] {
  const column = Math.max(...experiments.map(({ name }) => name.length)) + 2;
  return experiments.map((experiment) => {
    if (experiment.cases !== undefined) return experiment.name.padEnd(column) + experiment.cases.description;
    const faults = worstSchedule(experiment, request).opportunities.map(({ entry }) => entry.fault);
    const described = uniq(faults.map(describeFault)).join('; ') || 'no fault';
    const text = column + described.length <= WIDTH ? described : uniq(faults.map(({ name }) => name)).join(', ');
    return experiment.name.padEnd(column) + text;
  });
}

function bySuite(experiments: readonly Experiment[]): readonly string[] {
  const suites = groupBy(experiments, suiteOf);
  const faults = experiments.flatMap(({ timeline }) => timeline.map(({ fault }) => fault.name));
  return [
    ...[...suites].flatMap(([suite, own]) =>
      listed(
        `${suite}/`,
        own.map(({ name }) => name.slice(suite.length + 1)),
      ),
    ),
    ...listed('faults', uniq(faults)),
  ];
}

function notRunnable(planned: readonly Planned[]): readonly string[] {
  const blocked = planned.flatMap(({ experiment: { name }, obstacle }) =>
    obstacle === null ? [] : { name, obstacle },
  );
  if (blocked.length <= MOST_REASONS)
    return blocked.map(({ name, obstacle }) => `${name} — not runnable: ${obstacle.reason}`);
  const groupOf = ({ kind, elsewhere }: Obstacle): string =>
    elsewhere.length === 0 ? obstacleWords[kind] : `possible with --env ${elsewhere.join(' or ')}`;
  const lines = [...groupBy(blocked, ({ obstacle }) => groupOf(obstacle))].map(([group, members]) => {
    const reasons = uniq(members.map(({ obstacle }) => obstacle.reason));
    return `${members.length} ${group}, such as ${members[0].name}${reasons.length === 1 ? `: ${reasons[0]}` : ''}`;
  });
  return ['', ...labelled('not runnable', lines)];
}

function safety(experiments: readonly Experiment[], request: RunRequest): readonly string[] {
  const { environment, target } = request;
  const commands = experiments
    .flatMap(({ timeline }) => timeline)
    .flatMap(({ fault: { name, commands: own } }) =>
      own === undefined
        ? []
        : [`${name}: ${own.inject}`, `${name}, verify: ${own.verify}`, `${name}, undo: ${own.undo}`],
    );
  const beyond = experiments.filter(({ beyondTolerance }) => beyondTolerance !== undefined).length;
  const watchdog = `if the framework dies, its watchdog ${target.attached === undefined ? 'ends the cluster' : 'restores the nodes'}; if both die, run qflow-chaos recover`;
  return [
    ...labelled('commands', [...startLines(request), ...uniq(commands)]),
    ...listed('at worst', worstOf(experiments, request)),
    ...labelled(
      '',
      beyond === 0 ? [] : [`${beyond} of the experiments may exceed the faults that the target tolerates`],
    ),
    ...labelled('stops at', stopsOf(experiments, request)),
    ...labelled('undo', [
      request.settings.autoRecovery
        ? 'each fault is undone within its experiment'
        : 'autoRecovery is off: faults stay until the cluster is ended or restored',
      ...(environment.name === 'simulation' ? [] : [watchdog]),
    ]),
  ];
}

/** For each service, the greatest share of its nodes that are faulty at once. */
function worstOf(experiments: readonly Experiment[], request: RunRequest): readonly string[] {
  const { target } = request;
  const all = experiments
    .flatMap((experiment) => {
      const { nodes } = experiment.cluster;
      const topology = {
        nodes: clusterNodesOf(target, nodes),
        tolerance: toleranceOf(target, nodes) ?? 0,
        services: target.services,
      };
      return worstByService(worstSchedule(experiment, request), topology).map((one) =>
        experiment.cases === undefined || one.service.external
          ? one
          : { ...one, victims: Math.min(experiment.cases.victims, one.service.nodes.length) },
      );
    })
    .map(({ service, victims }) => ({ name: service.name, size: service.nodes.length, victims }));
  const worstFirst = all.toSorted((one, other) => other.victims / other.size - one.victims / one.size);
  return uniq(all.map(({ name }) => name)).map((name) => {
    const { victims, size } = worstFirst.find((one) => one.name === name)!;
    return `${victims} of ${size} nodes ${target.services === undefined ? 'at once' : `of ${name}`}`;
  });
}

function stopsOf(experiments: readonly Experiment[], { rules, settings }: RunRequest): readonly string[] {
  if (!settings.safetyChecks) return ['nothing: safetyChecks is off'];
  const each = experiments.map((experiment) => conditionsOf(experiment, rules).map(stopLine));
  const all = uniq(each.flat());
  const shared = all.filter((line) => each.every((lines) => lines.includes(line)));
  const others = uniq(all.filter((line) => !shared.includes(line)).map((line) => line.split(':')[0]));
  return others.length === 0 ? shared : [...shared, `depending on the experiment: ${others.join(', ')}`];
}

const LABEL = 14;

const labelled = (label: string, lines: readonly string[]): readonly string[] =>
  lines.map((line, index) => `${(index === 0 ? label : '').padEnd(LABEL - 1)} ${line}`);

function listed(label: string, items: readonly string[]): readonly string[] {
  const lines = items.join(', ').match(new RegExp(`\\S.{0,${WIDTH - LABEL - 2}}(,|$)|\\S+`, 'g'));
  return labelled(label, lines ?? []);
}

export const stopLine = (condition: StopCondition): string =>
  condition.stop === 'uncared' ? describeStop(condition) : `${condition.stop}: ${describeStop(condition)}`;
