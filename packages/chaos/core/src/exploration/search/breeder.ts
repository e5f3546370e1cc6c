import type { Random } from '@qflow/ports';
import type { RunConfiguration } from '../../experiment/configuration.ts';
import { drawOutage } from '../outage/draw-outage.ts';
import { drawRecipe, type Recipe, STRANDS } from '../outage/recipe.ts';
import type { DrawRequest } from '../request.ts';
import type { Tally } from './behaviour.ts';
import { atExtremes, changeRecipe, type Reached, withoutIdleLoops } from './change-recipe.ts';
import { harsher } from './small-swarm.ts';

interface Tried extends Tally {
  readonly recipe: Recipe;
  readonly features: readonly string[];
}

/** The share of outages that have a new recipe. */
const NEW_RECIPES = 0.25;
/** So many recipes are tried before any is changed, and so many are kept. */
const FOUNDERS = 3;
const KEPT = 32;

/**
 * Breeds outages from those that showed most that is rare for their cost. What a recipe's offspring show again and again is rare no
 * more, so that others get their turn (as in Böhme et al., "Boosting Fuzzer Efficiency", 2020).
 */
export class Breeder {
  readonly #underWay = new WeakMap<RunConfiguration, Recipe>();
  /** In how many worlds each feature came. */
  readonly #worlds = new Map<string, number>();
  /** How often each moment came in all of them. */
  readonly #moments = new Map<string, number>();
  /** The best first. */
  #kept: readonly Tried[] = [];
  #bred = 0;
  #lastRenewing = 0;

  next(request: DrawRequest): RunConfiguration {
    const { random } = request;
    const fresh = this.#seldomRenewing(atExtremes(drawRecipe(request, STRANDS.most)));
    const isNew = this.#kept.length < FOUNDERS || random.unit() < NEW_RECIPES;
    const recipe = isNew ? withoutIdleLoops(fresh, [], random) : this.#offspring(fresh, random);
    const configuration = harsher(drawOutage(request, recipe), request);
    this.#underWay.set(configuration, recipe);
    return configuration;
  }

  learn(configuration: RunConfiguration, features: readonly string[], tally: Tally): void {
    for (const feature of features) this.#worlds.set(feature, (this.#worlds.get(feature) ?? 0) + 1);
    for (const [moment, times] of Object.entries(tally.moments))
      this.#moments.set(moment, (this.#moments.get(moment) ?? 0) + times);
    const recipe = this.#underWay.get(configuration);
    if (recipe === undefined || features.length === 0) return;
    this.#kept = [...this.#kept, { ...tally, recipe, features }]
      .map((tried) => ({ tried, worth: this.#worthOf(tried) }))
      .sort((one, other) => other.worth - one.worth)
      .slice(0, KEPT)
      .map(({ tried }) => tried);
  }

  /** The count of leaks costs as much as five worlds, and hardly depends on the harm before it: it comes ever more seldom. */
  #seldomRenewing(recipe: Recipe): Recipe {
    this.#bred += 1;
    const { conditions } = recipe;
    if (conditions?.limits.renewals === undefined) return recipe;
    if (this.#bred >= 4 * this.#lastRenewing) {
      this.#lastRenewing = this.#bred;
      return recipe;
    }
    const { renewals, ...limits } = conditions.limits;
    return { ...recipe, conditions: { ...conditions, limits } };
  }

  #offspring(fresh: Recipe, random: Random): Recipe {
    const { recipe, moments } = this.#pick(random);
    const ownShare = ([moment, times]: Reached): number => times / this.#moments.get(moment)!;
    const reached = Object.entries(moments).sort((one, other) => ownShare(other) - ownShare(one));
    return changeRecipe({ recipe, reached, mate: this.#pick(random).recipe, fresh }, random);
  }

  /** Its cost counts for less than in full: else the best world is one in which nothing happens. */
  #worthOf({ features, events }: Tried): number {
    return features.reduce((sum, feature) => sum + 1 / this.#worlds.get(feature)!, 0) / events ** 0.75;
  }

  /** Half of the time one of the best eighth. */
  #pick(random: Random): Tried {
    return this.#kept[Math.floor(this.#kept.length * random.unit() ** 3)]!;
  }
}
