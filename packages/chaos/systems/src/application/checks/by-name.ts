import { type Checker, inconclusive } from '@qflow/checkers';

/** The framework adds these to every experiment on an application. */
export const frameworkChecks = ['lives', 'recovers'];

const unavailable = (name: string): Checker => ({
  name,
  check: () => inconclusive('the target is no application with that promise'),
});

/** Lets an experiment in a file name a promise. `withItems` puts the application's own check in its place. */
export const promiseChecks = Object.fromEntries(
  [...frameworkChecks, 'kept', 'becomes', 'once', 'invariant', 'own-values', 'fresh-responses', 'honest-errors'].map(
    (name) => [name, () => unavailable(name)],
  ),
);
