import { EXTENSION_CONTROLS, EXTENSION_HELPERS } from './extension.ts';

/** Qflow's capabilities, which 0.1.0 listed in `Environment.offers`, each with the offer that hosts it today. */
const hostOf: Readonly<Record<string, string>> = {
  'byzantine.lie': EXTENSION_CONTROLS,
  'byzantine.strangers': EXTENSION_HELPERS,
  'disks.damage-blocks': EXTENSION_CONTROLS,
  'seats.replace': EXTENSION_CONTROLS,
  'steps.run-away': EXTENSION_CONTROLS,
};

/** The offers with those deprecated names, for programs that look for them. */
export const withReleasedOffers = (offers: readonly string[]): readonly string[] => [
  ...offers,
  ...Object.keys(hostOf).filter((name) => offers.includes(hostOf[name]!)),
];

/** The target's extension decides on those names, wherever the environment hosts extensions. */
export const withoutReleasedOffers = (offers: readonly string[]): readonly string[] =>
  offers.filter((name) => !offers.includes(hostOf[name] ?? ''));
