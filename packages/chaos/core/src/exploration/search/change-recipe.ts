import type { Random } from '@qflow/ports';
import { anyEvent, rareEvent } from '../../cluster/harms/stop-armed.ts';
import { loopAt, type Recipe, STRANDS, type Strand } from '../outage/recipe.ts';
import { stopAt } from './moment.ts';

export type Reached = readonly [moment: string, times: number];

/** What a new recipe is made from. */
export interface Stock {
  /** The parent. */
  readonly recipe: Recipe;
  /** What its run came to. First stands what sets it apart most from other runs. */
  readonly reached: readonly Reached[];
  /** Another one that did well. */
  readonly mate: Recipe;
  /** One that was just drawn. */
  readonly fresh: Recipe;
}

/** A moment that all nodes together come to less often hardly ever kills the one that waits for it. */
const OFTEN = 12;

type Change = (recipe: Recipe, stock: Stock, random: Random) => Recipe;

const changes: readonly Change[] = [
  (recipe, { fresh }, random) => withStrand(recipe, oneOf(fresh.strands, random), random),
  (recipe, { mate }, random) => withStrand(recipe, oneOf(mate.strands, random), random),
  withOneLasting,
  (recipe) => ({ ...recipe, strands: recipe.strands.map(moreOften) }),
  aimed,
  aimed,
];

/** A recipe near to the parent: one to three changes away. */
export function changeRecipe(stock: Stock, random: Random): Recipe {
  const drawn = Array.from({ length: random.between(1, 3) }, () => oneOf(changes, random));
  // Much of the conditions shows in no event, so that selection would lose it.
  const moved = { ...stock.recipe, conditions: stock.fresh.conditions };
  const changed = drawn.reduce((recipe, change) => change(recipe, stock, random), moved);
  return withoutIdleLoops(changed, stock.reached, random);
}

/** Whatever its world does, it does in full: the values in between show nothing of their own. */
export function atExtremes(recipe: Recipe): Recipe {
  const { conditions } = recipe;
  if (conditions === null) return recipe;
  const { horizon, repeats } = conditions.limits;
  const extremes = {
    ...(horizon === undefined ? {} : { horizon: 0 }),
    ...(repeats === undefined ? {} : { repeats: 1 }),
  };
  return { ...recipe, conditions: { ...conditions, limits: { ...conditions.limits, ...extremes } } };
}

/** A loop that waits for an event which nodes seldom come to takes any event instead. */
export function withoutIdleLoops(recipe: Recipe, reached: readonly Reached[], random: Random): Recipe {
  const usual = new Set<unknown>([anyEvent, rareEvent, ...usualOf(reached).map(([moment]) => stopAt(moment, 1).event)]);
  const busy = (strand: Strand): Strand =>
    strand.fault.kind !== 'crash-loop' || usual.has(strand.fault.event)
      ? strand
      : { ...strand, fault: loopAt({ event: anyEvent, nth: random.between(1, 40) }) };
  return { ...recipe, strands: recipe.strands.map(busy) };
}

const usualOf = (reached: readonly Reached[]): readonly Reached[] =>
  reached.filter(([moment, often]) => often >= OFTEN && !moment.startsWith('armed-stop'));

/** All other faults then come and go while that one is in force. */
function withOneLasting(recipe: Recipe, _: Stock, random: Random): Recipe {
  const lasting = oneOf(recipe.strands, random);
  return { ...recipe, strands: recipe.strands.map((one) => (one === lasting ? { ...one, lastsMs: 4_000 } : one)) };
}

/** Nodes die at a moment that the parent has led them to. Chance does not know those, and mostly waits for one that never comes. */
function aimed(recipe: Recipe, { reached }: Stock, random: Random): Recipe {
  const usual = usualOf(reached);
  if (usual.length === 0) return recipe;
  const [moment, times] = usual[Math.floor(usual.length * random.unit() ** 3)]!;
  // Whoever dies at every common event does nothing else.
  const nth = random.between(1, Math.ceil(times / 100));
  return withStrand(recipe, { fault: loopAt(stopAt(moment, nth)), lastsMs: 1_500, restMs: 100 }, random);
}

/** The new one comes first: where nodes are too few for all strands, the last ones are left out. */
function withStrand(recipe: Recipe, strand: Strand, random: Random): Recipe {
  const { strands } = recipe;
  const kept = strands.length < STRANDS.most ? strands : strands.toSpliced(random.between(0, strands.length - 1), 1);
  return { ...recipe, strands: [{ ...strand }, ...kept] };
}

const moreOften = ({ fault, lastsMs, restMs }: Strand): Strand => ({
  fault,
  lastsMs: Math.max(30, Math.round(lastsMs * 0.7)),
  restMs: Math.max(100, Math.round(restMs / 2)),
});

const oneOf = <Value>(values: readonly Value[], random: Random): Value => values[random.between(0, values.length - 1)]!;
