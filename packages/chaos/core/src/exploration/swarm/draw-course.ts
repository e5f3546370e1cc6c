import type { Random } from '@qflow/ports';
import type { Conditions } from '../../cluster/conditions.ts';
import type { RunConfiguration } from '../../experiment/configuration.ts';
import { startMsOf } from '../configured.ts';

/** A swarm run lasts for this share of the experiment's own harm at least. */
const SHORTEST_SHARE = 0.75;
/** However early the fault is that is in force at the end, the swarm run goes on for so long. */
const SHORTEST_MS = 4_000;
/** Of the whole time: what is in force then may be the last harm. */
const LATE = 0.75;
/** The share of swarm runs after which nobody asks for anything. */
const QUIET_ENDS = 0.6;
/** From one node to another. */
const MOST_DISTANT_MS = 15;
/** How often links break at the end of those that show what nodes keep of each, and their share. */
const RENEWALS = 6;
const RENEWED = 0.035;
/** The share of swarm runs whose disks fail now and then, and how often at most. */
const FLAKY = 0.35;
const MOST_DISK_ERRORS = 0.06;
/** About when a swarm run is over: such disks are harm, under which answers may take long. */
const FLAKY_UNTIL_MS = 10_000;

/** The share of its settings that a swarm run turns, at most. */
const GREATEST_KNOBS = 0.8;

export const drawLength = (ownMs: number, random: Random): number =>
  Math.round(ownMs * SHORTEST_SHARE ** random.unit());

/**
 * Harm cures what earlier harm broke: a link that comes back, or a new leader, has nodes tell each other what was lost. So a swarm run ends
 * while one of its later faults is in force, and mostly nobody asks for anything then: whoever relied on more to come is stuck for good.
 */
export function drawEnd(configuration: RunConfiguration, random: Random): RunConfiguration {
  const { harmMs, timeline } = configuration;
  const late = timeline.flatMap(({ starts, lastsMs }) => {
    const [fromMs, forMs] = [startMsOf(starts), lastsMs ?? 0];
    return fromMs + forMs > harmMs * LATE ? [{ fromMs, forMs }] : [];
  });
  const amid = late[random.between(0, Math.max(0, late.length - 1))] ?? { fromMs: harmMs, forMs: 0 };
  const amidMs = Math.ceil(amid.fromMs + (0.2 + 0.8 * random.unit()) * amid.forMs);
  const endMs = Math.min(harmMs, Math.max(SHORTEST_MS, amidMs));
  const begun = timeline.filter(({ starts }) => startMsOf(starts) < endMs);
  return drawQuiet({ ...configuration, harmMs: endMs, timeline: begun }, random);
}

export const drawQuiet = (configuration: RunConfiguration, random: Random): RunConfiguration =>
  random.unit() < QUIET_ENDS ? { ...configuration, endsQuietly: true } : configuration;

/**
 * Nodes are far apart: the longer messages are under way, the more of them harm finds there. In half of the worlds nodes soon let go
 * what they usually keep for long, and in half of them requests come again. In a third disks fail now and then. A few end with many broken links.
 */
export function drawSwarmWorld(
  { link, limits, ...drawn }: Conditions,
  knobs: readonly string[],
  random: Random,
): Conditions {
  const delayMs = rounded(MOST_DISTANT_MS * random.unit());
  const [isHasty, horizon, isRepeating] = [random.unit() < 0.5, random.unit() ** 2, random.unit() < 0.5];
  return {
    ...drawn,
    link: link === null ? null : { ...link, delayMs, jitterMs: rounded(delayMs * random.unit()) },
    limits: {
      ...limits,
      ...(isHasty ? { horizon: rounded(horizon) } : {}),
      ...drawKnobs(knobs, random.stream('knobs')),
      ...(isRepeating ? { repeats: 0.3 } : {}),
      ...(random.unit() < RENEWED ? { renewals: RENEWALS } : {}),
      ...(random.unit() < FLAKY ? { diskErrors: drawDiskErrors(random) } : {}),
    },
  };
}

/** The usual settings keep some windows too short for any fault to hit (FoundationDB's "knobs"; Zhou et al., 2021). */
function drawKnobs(names: readonly string[], random: Random): Pick<Conditions['limits'], 'knobs'> {
  const share = GREATEST_KNOBS * Math.sqrt(random.unit());
  const turned = names.filter(() => random.unit() < share).map((name) => [name, rounded(random.unit())]);
  return turned.length === 0 ? {} : { knobs: Object.fromEntries(turned) };
}

export const drawDiskErrors = (random: Random) => ({
  share: rounded(MOST_DISK_ERRORS * 10 ** -random.unit()),
  untilMs: FLAKY_UNTIL_MS,
});

const rounded = (value: number): number => Number(value.toFixed(3));
