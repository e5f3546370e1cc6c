import type { Environment } from '../cluster/environment.ts';
import { EXTENSION_CONTROLS, EXTENSION_HELPERS } from '../cluster/extension.ts';
import type { Capability } from '../cluster/harms/table.ts';
import type { Terms } from '../cluster/promises.ts';
import type { Target } from '../cluster/target.ts';
import type { ChaosTestConfig } from '../settings/settings.ts';
import { needsOf } from './define.ts';
import type { Experiment } from './experiment.ts';
import { fallbackOn } from './fallbacks.ts';
import { Obstacle } from './obstacle.ts';
import type { TimelineEntry } from './timeline.ts';

/** What an environment can do, without the environment. */
export type Offer = Pick<Environment, 'name' | 'offers' | 'lacks' | 'hasProxies' | 'hostsServices'>;

/** Where an experiment is to run. */
export interface Place {
  readonly environment: Offer;
  /** What it says of itself before anything of it is started. */
  readonly target: Pick<Target, 'name' | 'workloads' | 'refuses' | keyof Terms> &
    Partial<
      Pick<
        Target,
        'offers' | 'attached' | 'size' | 'services' | 'tolerance' | 'dialsDirectly' | 'extension' | 'reports' | 'keys'
      >
    >;
  readonly settings?: Pick<ChaosTestConfig, 'duration' | 'blastRadius'>;
  /** The other environments, to say where something would run that does not run here. */
  readonly elsewhere?: readonly Offer[];
}

/** A target without an extension gets that of the first fault that has one. */
export function extended<Given extends Pick<Target, 'extension'>>(
  target: Given,
  { timeline }: Pick<Experiment, 'timeline'>,
): Given {
  const extension = timeline.find(({ fault }) => fault.extension !== undefined)?.fault.extension;
  if (target.extension !== undefined || extension === undefined) return target;
  // A copy would lose the methods of a class.
  return Object.create(target, { extension: { value: extension } });
}

/** The environment's own capabilities, and those of the target's extension that it can host. */
export function offersOf(
  { offers }: Pick<Offer, 'offers'>,
  { extension }: Pick<Target, 'extension'>,
): readonly Capability[] {
  const hosted = (extension?.capabilities ?? []).filter(({ isOfMachine }) =>
    offers.includes(isOfMachine === true ? EXTENSION_HELPERS : EXTENSION_CONTROLS),
  );
  return [...offers, ...hosted.map(({ name }) => name)];
}

const callCapabilities = ['links.refuse', 'links.response-loss', 'links.http-error', 'links.http-truncation'];

/** Why a timeline cannot be done to nodes of the target here, and where it could, or null. */
export function whyNotOffered(experiment: Pick<Experiment, 'timeline' | 'cases'>, given: Place): Obstacle | null {
  const { environment, target, elsewhere = [] } = given;
  const external = experiment.timeline.find(({ fault }) => fault.commands !== undefined)?.fault.name;
  if (external !== undefined && environment.name === 'simulation') {
    return new Obstacle(
      'environment',
      `Fault "${external}" runs commands, which cannot reach simulated nodes. Run it with --env processes.`,
      ['processes'],
    );
  }
  for (const { fault } of experiment.timeline) {
    const refusal = target.refuses?.(fault) ?? null;
    if (refusal !== null) return new Obstacle('target', `Fault "${fault.name}" cannot be injected: ${refusal}.`);
    if (fault.needs.some((need) => callCapabilities.includes(need)) && (target.services?.length ?? 1) === 1) {
      return new Obstacle(
        'target',
        `Fault "${fault.name}" acts on calls between services, and target "${target.name}" has only one service.`,
      );
    }
  }
  const unasked = experiment.timeline.map((entry) => whyNotUnasked(entry, given)).find((why) => why !== null);
  if (unasked !== undefined) return unasked;
  const needs = needsOf(experiment);
  const withheld = needsOf({ timeline: experiment.timeline }).find((need) => target.offers?.includes(need) === false);
  if (withheld !== undefined) {
    const key = target.keys?.[withheld];
    if (key !== undefined) return Obstacle.ofTarget(`The timeline needs ${withheld} of target "${target.name}".`, key);
    return new Obstacle(
      'target',
      `The timeline needs ${withheld}, which cannot be done to nodes of target "${target.name}" so that it can be undone.`,
    );
  }

  const isPast = ({ hasProxies }: Offer, need: Capability): boolean =>
    hasProxies === true && target.dialsDirectly === true && need.startsWith('links.');
  const missingIn = (place: Offer): Capability | undefined =>
    needs.find((need) => !offersOf(place, extended(target, experiment)).includes(need) || isPast(place, need));
  const missing = missingIn(environment);
  if (missing === undefined) return null;

  const fault = experiment.timeline.find((entry) => entry.fault.needs.includes(missing))?.fault.name;
  const who = fault === undefined ? (experiment.cases ? 'It' : 'The timeline') : `Fault "${fault}"`;
  const past = isPast(environment, missing) ? ' to nodes that dial each other past its proxies' : '';
  const places = elsewhere
    .filter((place) => place.name !== environment.name && missingIn(place) === undefined)
    .map(({ name }) => name);
  const remedy = places.length > 0 ? `Run it with --env ${places.join(' or ')}.` : 'No environment here offers it.';
  const reason = environment.lacks?.[missing];
  const lack =
    reason === undefined
      ? `${who} needs ${missing}, which the "${environment.name}" environment does not offer${past}. ${remedy}`
      : `${who} needs ${missing}, which cannot be done on this machine: ${reason}. ${remedy}`;
  return new Obstacle('environment', lack, places);
}

/** An optional fault gets no fallback, and its reason must not deny that a written experiment gets one. */
function whyNotUnasked(entry: TimelineEntry, place: Place): Obstacle | null {
  const fallback = entry.ifPossible === true ? fallbackOn(place.target, entry.fault) : undefined;
  if (fallback === undefined) return null;
  const obstacle = whyNotOffered({ timeline: [{ starts: entry.starts, fault: fallback }] }, place);
  if (obstacle?.kind === 'target') return obstacle;
  const key = entry.fault.needs.map((need) => place.target.keys?.[need]).find((one) => one !== undefined);
  if (key !== undefined) return Obstacle.ofTarget(`Target "${place.target.name}" does not promise to survive it.`, key);
  const unasked = `This experiment does not inject "${fallback.name}" into target "${place.target.name}" unasked.`;
  const written = obstacle === null ? 'can.' : `can, but not here. ${obstacle.reason}`;
  return new Obstacle('target', `${unasked} An experiment that you write ${written}`);
}
