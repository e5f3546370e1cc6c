import {
  ChaosTestRunner,
  type ClusterNode,
  clusterNodesOf,
  conditionsOf,
  counted,
  describeFault,
  type Experiment,
  failoverWaitMs,
  faultsPerRound,
  fitted,
  greatestDurationMs,
  harmNamed,
  limitOf,
  measuresFailover,
  needsOf,
  offersOf,
  roundsOf,
  scheduleOf,
  stopArmed,
  type TimelineEntry,
  toleranceOf,
  worstByService,
} from '@qflow/core';
import { duration, sourceOf, targetTitle } from '@qflow/report';
import { sumBy } from 'es-toolkit/math';
import { isRankedByTraffic } from '../request/quick.ts';
import type { RunRequest } from '../request/request.ts';
import { forecastMs } from './forecast.ts';
import { type Planned, startLines, stopLine, summaryOf } from './plan-summary.ts';

/** What a run would do, for a person to read before it is done. Nothing is started to find out. */
export async function plan(request: RunRequest, hasDetails = false): Promise<string> {
  const { experiments, environment, target, settings, seed } = request;
  const title = targetTitle(target, sourceOf(request));
  const runner = new ChaosTestRunner({ ...request, runId: 'dry-run' });
  const planned: Planned[] = [];
  for (const experiment of experiments) {
    const found = fitted(experiment, request);
    planned.push({
      experiment: typeof found === 'string' ? experiment : found,
      obstacle: await runner.obstacle(experiment),
    });
  }
  const runnable = planned.flatMap(({ experiment, obstacle }) => (obstacle === null ? experiment : []));
  const count = runnable.length < planned.length ? `${runnable.length} of ${planned.length}` : runnable.length;
  const asWritten = experiments.filter((_, place) => planned[place]!.obstacle === null);
  const parts = [
    `Would run ${count} ${experiments.length === 1 ? 'experiment' : 'experiments'} with ${title} on ${environment.name}, seed ${seed}. Nothing is started.`,
    `Settings: ${Object.entries(settings)
      .map(([name, value]) => `${name} ${value}`)
      .join(', ')}`,
    ...totalLines(runnable, request),
    ...(asWritten.some((experiment) => measuresFailover(experiment, request))
      ? ['Measures a failover once: it pauses the leader of a further cluster until other nodes take over.']
      : []),
    ...(isRankedByTraffic(request)
      ? ['This quick set is a first guess: a run ranks the services by the traffic of its trial.']
      : []),
    ...demands(request),
    ...(environment.notes?.(target) ?? []),
    '',
  ];
  if (planned.length > 1 && !hasDetails) parts.push(...summaryOf(planned, request), '');
  else
    parts.push(
      ...planned.flatMap(({ experiment, obstacle }) => [...planOf(experiment, request, obstacle?.reason ?? null), '']),
    );
  return parts.join('\n');
}

/** The faults and the time of the whole run. Cases are not known before it. */
function totalLines(experiments: readonly Experiment[], request: RunRequest): readonly string[] {
  const { settings, environment } = request;
  if (experiments.length === 0 || experiments.some(({ cases }) => cases !== undefined)) return [];
  const faults = sumBy(experiments, (one) => expectedRounds(one, settings) * faultsPerRound(one, settings.failureRate));
  const time = duration(Math.ceil(forecastMs(experiments, request, undefined) / 1_000) * 1_000);
  const caveat =
    environment.name === 'simulation' ? ' of virtual time' : ', plus the waits for starts, failovers and recoveries';
  return [`In total: about ${counted(Math.round(faults), 'fault')} in ${time}${caveat}`];
}

function expectedRounds(experiment: Experiment, settings: RunRequest['settings']): number {
  const { least, fillMs } = roundsOf(experiment, settings);
  const { harmMs, baselineMs } = experiment;
  return Math.max(least, Math.floor((fillMs + baselineMs) / (harmMs + baselineMs)));
}

function planOf(experiment: Experiment, request: RunRequest, obstacle: string | null): readonly string[] {
  const { environment, target, settings } = request;
  const { nodes } = experiment.cluster;
  // What is unknown stands in the obstacle.
  const tolerance = toleranceOf(target, nodes) ?? 0;
  // Every draw uses its opportunity: the worst that any seed could choose.
  const schedule = scheduleOf(experiment, settings, { unit: () => 0 });
  const topology = { nodes: clusterNodesOf(target, nodes), tolerance, services: target.services };
  const harmMs = roundsOf(experiment, settings).windowMs;
  const stretch = schedule.harmMs / experiment.harmMs;
  // The entries as the run injects them: at its intensity.
  const entries = [...new Set(schedule.opportunities.map(({ entry }) => entry))];
  const promises = tolerance === 0 ? undefined : experiment.terms?.promises;
  const worst = worstByService(schedule, topology).map(({ service, victims }) => {
    const count = `${victims} of ${service.nodes.length} nodes`;
    return target.services === undefined
      ? `${count} faulty at once; allowed ${limitOf({ nodes, tolerance, experiment, ceiling: settings.blastRadius })}`
      : `${count} of ${service.name}, which survives ${service.tolerance}`;
  });

  const head = [
    `${experiment.name}${obstacle === null ? '' : ` — not runnable: ${obstacle}`}`,
    `  question  ${experiment.question}`,
  ];
  if (experiment.cases !== undefined) {
    return [
      ...head,
      `  cases     ${experiment.cases.description}; --try prints the calls`,
      ...commandPlan(experiment, request),
      ...conditionsPlan(experiment, request),
      `  at worst  ${experiment.cases.victims} of ${nodes} nodes stopped at once`,
      `  checks    ${experiment.checks.map(({ name }) => name).join(', ')}`,
    ];
  }
  return [
    ...head,
    `  cluster   ${nodes} nodes, survives ${tolerance}; ${experiment.workload.ratePerSecond} operations a second of the workload "${experiment.workload.name}"`,
    `  faults    ${seconds(harmMs)} long${settings.failureRate === 0 ? ', but a control run: failureRate is 0' : ''}`,
    ...(harmMs > schedule.harmMs
      ? [
          `            in ${counted(expectedRounds(experiment, settings), 'round')} of ${seconds(schedule.harmMs)}, each followed by recovery`,
        ]
      : []),
    ...(experiment.order === 'drawn' ? ['            one after the other; the seed decides their order, such as'] : []),
    ...entries.map((entry) => `            ${entryOf(entry, stretch, settings.failureRate)}${holdOf(entry, promises)}`),
    `  victims   ${whomPlan(topology.nodes, request.rules.protectedNodes)}`,
    ...commandPlan(experiment, request),
    ...undoPlan(experiment, request),
    ...conditionsPlan(experiment, request),
    `  at worst  ${worst.join('; ')}${experiment.beyondTolerance === undefined ? '' : ` (${experiment.beyondTolerance.why})`}`,
    `  needs     ${
      needsOf(experiment)
        .map((need) => `${need}${offersOf(environment, target).includes(need) ? '' : ' (not offered)'}`)
        .join(', ') || 'nothing'
    }`,
    `  checks    ${experiment.checks.map(({ name }) => name).join(', ')}; recovery within ${seconds(experiment.recovery.withinMs)}`,
    ...(experiment.leftOut ?? []).map(
      ({ what, why }, place) => `  ${place === 0 ? 'left out' : '        '}  ${what}: ${why}`,
    ),
  ];
}

function entryOf({ starts, fault, lastsMs, repeats }: TimelineEntry, stretch: number, failureRate: number): string {
  const moment =
    'atMs' in starts
      ? `at ${seconds(starts.atMs * stretch)}`
      : `from ${seconds(starts.afterMs * stretch)}, at ${starts.when.event}${starts.when.nth > 1 ? ` no. ${starts.when.nth}` : ''}`;
  const end = lastsMs === undefined ? 'healed with the rest at the end' : `healed after ${seconds(lastsMs * stretch)}`;
  const again =
    repeats === undefined
      ? ''
      : `; up to ${repeats.times} times more, every ${seconds(repeats.everyMs * stretch)}, each with probability ${failureRate}`;
  return `${moment}: ${describeFault(fault)}, ${end}${again}`;
}

function holdOf(entry: TimelineEntry, promises: RunRequest['target']['promises']): string {
  if (promises === undefined) return '';
  const outlasts = entry.outlastsFailover === true ? '; it lasts longer than a failover of this system' : '';
  if (entry.awaitsFailover !== true) return outlasts;
  const rounds = entry.fault.nodes === 'leader' ? ', and runs once for each node if none names a leader' : '';
  return `; the timeline waits up to ${seconds(failoverWaitMs(promises))} for a failover${rounds}${outlasts}`;
}

/** What the user demands of every run, and who is told. */
function demands({ rules, alerts, production }: RunRequest): readonly string[] {
  const { requiredLabels, protectedNodes, stopAfterAborts } = rules;
  const labels = Object.entries(requiredLabels).map(([name, value]) => `${name}=${value}`);
  return [
    ...(labels.length > 0 ? [`Injects faults only into nodes that carry ${labels.join(', ')}`] : []),
    ...(protectedNodes.length > 0 ? [`Never injects a fault into ${protectedNodes.join(', ')}`] : []),
    `Injects nothing more after ${production ? 'an experiment that does not pass' : `${stopAfterAborts} aborts in a row`}`,
    ...alerts.map(({ name, on }) => `Tells ${name} of ${on.join(', ')}`),
  ];
}

/** The commands that would run: how nodes are started, and what is done to them. */
function commandPlan(experiment: Experiment, request: RunRequest): readonly string[] {
  const { environment, target } = request;
  const { commands } = environment;
  const lines = [
    ...startLines(request),
    ...new Set(experiment.timeline.flatMap(ownCommands)),
    ...(commands === undefined ? [] : needsOf(experiment)).flatMap((need) => {
      const command = commands?.[need] ?? harmNamed(need, target.extension?.capabilities)?.command ?? null;
      return command === null ? [] : [`${need}: ${command}`];
    }),
  ];
  return lines.map((line, place) => `  ${place === 0 ? 'commands' : '        '}  ${line}`);
}

const ownCommands = ({ fault: { name, commands } }: TimelineEntry): readonly string[] =>
  commands === undefined ? [] : [`${name}: ${commands.inject}`, `${name}, verify: ${commands.verify}`];

function conditionsPlan(experiment: Experiment, { rules, settings }: RunRequest): readonly string[] {
  if (!settings.safetyChecks) return ['  stops at  nothing: safetyChecks is off'];
  return conditionsOf(experiment, rules).map(
    (condition, place) => `  ${place === 0 ? 'stops at' : '        '}  ${stopLine(condition)}`,
  );
}

/** Who may be hit. Which of them is decided when harm is due: it depends on who leads then, and on who is harmed already. */
function whomPlan(nodes: readonly ClusterNode[], protectedNodes: readonly string[]): string {
  const all = nodes.map(({ name }) => name);
  const spared = nodes
    .filter(({ name, service }) => protectedNodes.some((one) => one === name || one === service))
    .map(({ name }) => name);
  const open = all.filter((name) => !spared.includes(name));
  const rest = spared.length === 0 ? '' : `, never ${spared.join(', ')}`;
  return `${open.join(', ') || 'nobody'}${rest}; the seed picks among them when the fault is due`;
}

/** How each fault is undone, by whom at the latest, and what happens when the framework cannot. */
function undoPlan(experiment: Experiment, { settings, environment, target }: RunRequest): readonly string[] {
  const { harmMs, opportunities } = scheduleOf(experiment, settings, { unit: () => 0 });
  const plans = opportunities
    .filter(({ leftOut }) => leftOut === null)
    .map((opportunity) => {
      const { starts, fault } = opportunity.entry;
      const needs = [...('when' in starts ? [stopArmed.name] : []), ...fault.needs];
      // Last in, first out.
      const how = needs.reverse().flatMap((need) => harmNamed(need, target.extension?.capabilities)?.undone ?? []);
      if (fault.commands !== undefined) how.unshift(fault.commands.undo);
      return `${fault.name}: ${[...new Set(how)].join(', then ')}; at the latest after ${seconds(greatestDurationMs(opportunity, harmMs))}`;
    });
  if (plans.length === 0) return [];
  return [
    ...[...new Set(plans)].map((line, place) => `  ${place === 0 ? 'undo' : '    '}      ${line}`),
    ...(environment.name === 'simulation'
      ? []
      : ['            if the framework dies, its watchdog ends the cluster; if both die, run qflow-chaos recover']),
  ];
}

const seconds = (milliseconds: number): string => `${Number((milliseconds / 1000).toFixed(3))} s`;
