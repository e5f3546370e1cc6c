import { createRandom } from '@qflow/environments';
import type { Strategy } from '@qflow/runner';
import type { Random } from './bandit.ts';
import { armsOf, type Knowledge } from './knowledge.ts';
import type { Action } from './offer.ts';
import type { Scenario, Step } from './scenario.ts';
import type { Space } from './space.ts';

export interface Guidance {
  readonly strategy: Strategy;
  readonly knowledge: Knowledge;
  /** Kinds of faults that are of no use on this system. */
  readonly dropped: readonly string[];
}

type Candidate = Step & Action;

const STEPS = { least: 3, most: 5 };
/** The bandit chooses among so many random candidates for each step. */
const CANDIDATES = 32;
const GAPS_MS = [0, 300, 1_000];
const shares = { log: 0.4, diskCall: 0.5, overlap: 0.5, quiet: 0.2 };

const pick = <Item>(items: readonly Item[], random: Random): Item => items[random.between(0, items.length - 1)]!;

/** A few faults that the guards of the run admit. The same seed and guidance give the same scenario. */
export async function generate(space: Space, seed: number, guidance: Guidance): Promise<Scenario> {
  const { strategy, knowledge, dropped } = guidance;
  const random = createRandom(seed).stream(space.base.name);
  const steps: Candidate[] = [];
  const scenario = { base: space.base.name, seed, nodes: space.nodes, steps };
  const useful = [...space.actions].flatMap(([kind, actions]) => (dropped.includes(kind) ? [] : [actions]));
  const offered = useful.length > 0 ? useful : [...space.actions.values()];
  let byzantine: readonly string[] | undefined;

  for (let left = random.between(STEPS.least, STEPS.most); left > 0; left--) {
    // A second fault of this sort could destroy the last copy of a write.
    const kinds = steps.some(losesData) ? offered.filter((actions) => !actions.some(losesData)) : offered;
    if (kinds.length === 0) break;
    const previous = steps.at(-1);
    const candidates = Array.from({ length: strategy === 'bandit' ? CANDIDATES : 1 }, () => {
      const action = pick(pick(kinds, random), random);
      let step: Candidate = { ...action, gapMs: 0, forMs: pick(space.durationsMs, random) };
      if (action.usage.isByzantine) {
        byzantine ??= drawByzantine(space, random);
        step = onByzantine(step, byzantine, space, random);
      }
      return { ...step, ...momentOf(action, previous, knowledge, random) };
    });
    const step = knowledge.bandit.choose(candidates, (one) => armsOf(one, previous), random);
    const isRefused = step.overlaps && (await space.refusal({ ...scenario, steps: [...steps, step] })) !== null;
    steps.push(isRefused ? { ...step, overlaps: false } : step);
  }
  return scenario;
}

/** One set for the whole scenario, since a node stays Byzantine. */
function drawByzantine({ members: { nodes, tolerance } }: Space, random: Random): readonly string[] {
  const left = [...nodes];
  // The full number is the hardest case, so it comes more often.
  const count = random.unit() < 0.5 ? tolerance : random.between(1, Math.max(1, tolerance));
  return Array.from(
    { length: Math.max(1, count) },
    () => left.splice(random.between(0, left.length - 1), 1)[0]!,
  ).toSorted();
}

function onByzantine(
  step: Candidate,
  byzantine: readonly string[],
  { members, durationsMs }: Space,
  random: Random,
): Candidate {
  const honest = members.nodes.filter((name) => !byzantine.includes(name));
  const { options, forMs = step.forMs } = step.usage.draw?.(random, honest, durationsMs) ?? {};
  return { ...step, nodes: [...byzantine], fault: { ...step.fault, ...options }, forMs };
}

const losesData = ({ usage }: Action): boolean => usage.on === 'disk' && usage.onlyIfNamed === true;

function momentOf(
  action: Action,
  previous: Candidate | undefined,
  knowledge: Knowledge,
  random: Random,
): Partial<Step> {
  if (previous !== undefined && mayOverlap(previous, action) && random.unit() < shares.overlap)
    return { overlaps: true };
  const lines = knowledge.linesAfter(previous?.fault.kind);
  if (lines.length > 0 && random.unit() < shares.log) return { log: pick(lines, random) };
  if (action.fault.kind === 'power-failure' && random.unit() < shares.diskCall) {
    const on = pick([...new Set(['write', ...knowledge.diskCalls])], random);
    return { fault: { ...action.fault, on, when: pick(['before', 'after'], random) } };
  }
  return { gapMs: pick(GAPS_MS, random), quiet: action.usage.quiet === true && random.unit() < shares.quiet };
}

/** Two faults at once must stay within the tolerance, and must not keep each other from being verified. */
function mayOverlap(first: Candidate, second: Action): boolean {
  if (first.overlaps || first.quiet || second.usage.on !== 'node') return false;
  // A standby that lags is the risk of a promotion.
  if (second.fault.kind === 'failover') return first.usage.on === 'links';
  if (![first, second].every(hitsOne)) return false;
  if (first.usage.degrades) return true;
  if (first.service.name === second.service.name) return first.service.tolerance > 1;
  return first.usage.on === 'node' || first.usage.on === 'links';
}

const hitsOne = ({ nodes }: Action): boolean =>
  typeof nodes === 'number' ? nodes === 1 : nodes !== undefined && nodes !== 'all' && !Array.isArray(nodes);
