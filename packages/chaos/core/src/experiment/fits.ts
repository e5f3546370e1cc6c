import { anyEvent, rareEvent } from '../cluster/harms/stop-armed.ts';
import { dependsOnTarget } from '../cluster/selection.ts';
import { clusterNodesOf, mistakeInServices, type Service } from '../cluster/services.ts';
import { toleranceOf } from '../cluster/tolerance.ts';
import { describeFault } from '../faults/describe.ts';
import { whyBlind, whyUnknown } from './evidence.ts';
import type { Experiment, LeftOut } from './experiment.ts';
import { withFallbacks, withinSafety } from './fallbacks.ts';
import { withOpenQuestion } from './needs.ts';
import { Obstacle } from './obstacle.ts';
import { type Offer, type Place, whyNotOffered } from './offer.ts';
import { withinRadius } from './radius.ts';
import { apart, fittingAmong, whyNotAmong } from './resize.ts';
import { withTerms } from './terms.ts';
import { startOf, type TimelineEntry } from './timeline.ts';

/** Why the experiment cannot run here, and where it would, or null when it can. Compared as data; nothing is started. */
export function misfit(
  experiment: Experiment,
  environment: Offer,
  target: Place['target'],
  elsewhere: readonly Offer[] = [],
): string | null {
  const found = fitted(experiment, { environment, target, elsewhere });
  return typeof found === 'string' ? found : null;
}

/**
 * The experiment as it can be had of this target here, or why it cannot. It takes the target's own size, and leaves out what
 * its question can do without: harm that this target cannot suffer here, and checks of what its nodes do not tell.
 */
export function fitted(experiment: Experiment, place: Place): Experiment | string {
  const found = fit(experiment, place);
  return found instanceof Obstacle ? found.reason : found;
}

const { ofTarget } = Obstacle;

/** As `fitted`, with the obstacle as data. */
export function fit(experiment: Experiment, place: Place): Experiment | Obstacle {
  const { target } = place;
  const { workload } = experiment;
  if (!target.workloads.includes(workload.name)) {
    return ofTarget(
      `The workload "${workload.name}" is not one that target "${target.name}" serves (it serves ${target.workloads.join(', ')}).`,
      target.keys?.[workload.name],
    );
  }
  if (experiment.notPromised !== undefined) return ofTarget(experiment.notPromised, experiment.missingKey);
  const timed = withMoments(withFallbacks(experiment, target), place);
  const harmed = timed instanceof Obstacle ? timed : withSize(timed, place);
  const safe = harmed instanceof Obstacle ? harmed : withinSafety(harmed);
  const judged = safe instanceof Obstacle ? safe : withEvidence(safe, place);
  if (judged instanceof Obstacle) return judged;
  if (experiment.isUnnamed === true) {
    return new Obstacle(
      'name',
      `Its question does not apply: ${experiment.inapplicable}. Give its full name to inject its faults all the same.`,
    );
  }
  return withOpenQuestion(withTerms(judged, target, place.settings?.duration ?? judged.harmMs));
}

/** A cluster grows up to this size to fit a blast radius. */
const MOST_NODES = 10;

/** In the smallest size that fits the user's blast radius. Where none does, in its usual size: the gate then says why not. */
function withSize(experiment: Experiment, place: Place): Experiment | Obstacle {
  const { target, settings } = place;
  if (target.services !== undefined) return withServices(experiment, place, target.services);
  const given = target.attached?.nodes ?? target.size;
  const least = given ?? experiment.cluster.nodes;
  const usual = withHarm(experiment, place, least);
  const radius = settings?.blastRadius;
  if (radius === undefined || usual instanceof Obstacle) return usual;
  // A configuration is replayed as it stands. A question about too many faults has no answer with fewer.
  if (experiment.configuration !== undefined || experiment.beyondTolerance !== undefined) return usual;

  const most = given !== undefined || experiment.cluster.isFixed === true ? least : Math.max(least, MOST_NODES);
  for (let size = least; size <= most; size++) {
    const sized = withHarm(experiment, place, size);
    const within = sized instanceof Obstacle ? null : withinRadius(sized, radius, toleranceIn(place, size) ?? 0);
    if (within !== null) return within;
  }
  return usual;
}

function withServices(experiment: Experiment, place: Place, services: readonly Service[]): Experiment | Obstacle {
  const { target, environment } = place;
  const mistake = mistakeInServices(services);
  if (mistake !== null) return ofTarget(`The services of target "${target.name}" are not valid: ${mistake}.`);
  if (environment.hostsServices !== true) {
    return new Obstacle(
      'environment',
      `Target "${target.name}" has services, which the "${environment.name}" environment does not run.`,
    );
  }
  return withHarm(experiment, place, services.flatMap(({ nodes }) => nodes).length);
}

const toleranceIn = ({ target }: Place, size: number): number | null =>
  toleranceOf({ tolerance: (nodes) => target.tolerance?.(nodes) ?? Number.NaN }, size);

const FOR_STEPS =
  'It runs on a target that reports those steps and can stop at them. In an experiment of your own, a fault can wait for a log line instead.';

/** Where nobody tells of a moment, the harm that was to come at it comes at its time, if it may. */
function withMoments(experiment: Experiment, { environment, target }: Place): Experiment | Obstacle {
  const isArmed = [environment.offers, target.offers].every((offers) => offers?.includes('trace.arm') !== false);
  const leftOut: LeftOut[] = [];
  const timeline: TimelineEntry[] = [];
  for (const entry of experiment.timeline) {
    const event = 'when' in entry.starts ? entry.starts.when.event : null;
    const unknown = event === null || event === anyEvent || event === rareEvent ? null : whyUnknown(event, target);
    if (unknown !== null && entry.orAtOnce !== true)
      return ofTarget(`Its faults must come at exact steps, and ${unknown}. ${FOR_STEPS}`);
    const why = unknown ?? (event === null || isArmed ? null : 'nodes cannot be told to stop there');
    if (why === null || entry.orAtOnce !== true) {
      timeline.push(entry);
      continue;
    }
    leftOut.push({ what: `the moment "${event}"`, why });
    timeline.push({ ...entry, starts: { atMs: startOf(entry) } });
  }
  return without(leftOut, { ...experiment, timeline });
}

/** In this size, with as much of the harm as the target can suffer here. */
function withHarm(experiment: Experiment, place: Place, size: number): Experiment | Obstacle {
  const { target } = place;
  // First, because listing the links of a thousand nodes takes seconds.
  const refused = experiment.timeline.find(({ fault, ifPossible }) => ifPossible !== true && target.refuses?.(fault));
  if (refused !== undefined) return whyNotOffered({ timeline: [refused] }, place)!;
  const written = experiment.cluster.nodes;
  const known = toleranceIn(place, size);
  const tolerance = known ?? 0;
  const { services } = target;
  const topology = { nodes: clusterNodesOf(target, size), tolerance, services };

  const leftOut: LeftOut[] = [];
  const timeline: TimelineEntry[] = [];
  for (const entry of experiment.timeline.map((written) => fittingAmong(topology, written))) {
    const isAsWritten = size === written && services === undefined && !dependsOnTarget(entry.fault.nodes);
    const strange = isAsWritten && entry.ifPossible !== true ? null : whyNotAmong(topology, entry);
    if (strange !== null && entry.ifPossible !== true) {
      if (size === written) return ofTarget(`It does not fit target "${target.name}": ${strange}.`);
      return ofTarget(`It is written for ${written} nodes, target "${target.name}" has ${size}, and ${strange}.`);
    }
    const why =
      strange ?? (entry.ifPossible === true ? (whyNotOffered({ timeline: [entry] }, place)?.reason ?? null) : null);
    if (why === null) timeline.push(entry);
    else leftOut.push(...[describeFault(entry.fault), ...(entry.judgedBy ?? [])].map((what) => ({ what, why })));
  }
  const withheld = whyNotOffered({ timeline, cases: experiment.cases }, place);
  if (withheld !== null) return withheld;
  if (timeline.length === 0 && leftOut[0] !== undefined)
    return ofTarget(`None of its faults can be injected: ${leftOut[0].why}`);
  const checks = experiment.checks
    .filter(({ name }) => !leftOut.some(({ what }) => what === name))
    .map((check) => (known === null ? check : (check.tolerating?.(known) ?? check)));
  if (size === written) return without(leftOut, { ...experiment, timeline, checks });

  const { beyondTolerance, cluster } = experiment;
  const sized: Experiment = {
    ...experiment,
    checks,
    cluster: {
      ...cluster,
      nodes: size,
      ...(cluster.clients === undefined ? {} : { clients: Math.min(cluster.clients, size) }),
    },
    ...(beyondTolerance === undefined
      ? {}
      : { beyondTolerance: { ...beyondTolerance, nodes: Math.min(beyondTolerance.nodes, size) } }),
    timeline,
  };
  return without(leftOut, (services?.length ?? 1) === 1 ? { ...sized, timeline: apart(sized, tolerance) } : sized);
}

/** With the checks that find something to judge, if those that answer the question are among them. */
function withEvidence(experiment: Experiment, { target }: Place): Experiment | Obstacle {
  const { checks, answeredBy } = experiment;
  const blind = checks.flatMap((check) => {
    const why = whyBlind(check, target);
    return why === null ? [] : [{ what: check.name, why }];
  });
  const unanswered = blind.find(({ what }) => answeredBy?.includes(what) !== false);
  if (unanswered !== undefined) {
    const remedy = 'It runs on a target that reports this event.';
    return ofTarget(`Its question is answered by the check "${unanswered.what}", and ${unanswered.why}. ${remedy}`);
  }
  const names = blind.map(({ what }) => what);
  return without(blind, { ...experiment, checks: checks.filter(({ name }) => !names.includes(name)) });
}

/** With these parts left out, each said once. */
function without(parts: readonly LeftOut[], experiment: Experiment): Experiment {
  const { leftOut = [] } = experiment;
  const isNew = (part: LeftOut, place: number): boolean => {
    const isSame = ({ what, why }: LeftOut): boolean => what === part.what && why === part.why;
    return !leftOut.some(isSame) && parts.findIndex(isSame) === place;
  };
  const added = parts.filter(isNew);
  return added.length === 0 ? experiment : { ...experiment, leftOut: [...leftOut, ...added] };
}
