import { type Experiment, suiteOf, type Target } from '@qflow/core';
import { type Application, hasOnlyTraffic, isWriteOnly } from './application.ts';
import { APP_SUITE } from './experiment.ts';
import { QUICK_EXPERIMENTS, quickNames } from './quick.ts';

interface Described {
  readonly application: Application;
  /** False for a key-value store, which gets the suite `app` only by name. */
  readonly isApplication: boolean;
  /** Credentials that logins have returned so far. */
  readonly secrets: Set<string>;
  /** Each is told of every step of a login or a set-up, with its response. */
  readonly stepListeners: Set<(key: string, text: string) => void>;
}

export interface DescribedTarget extends Target {
  /** A field of the target survives `{ ...target }` in a user's module. It is a function, so that no secret is ever serialised. */
  described?(): Described;
}

export const applicationOf = (target: DescribedTarget): Described | undefined => target.described?.();

/** The experiments of a run that names none, and the first guess of `--quick` for an application. */
export function defaultsOf(target: Target, experiments: readonly Experiment[]) {
  const { application, isApplication } = applicationOf(target) ?? {};
  if (application === undefined) return { all: experiments };
  const byDefault = ({ onlyIfNamed, ...one }: Experiment): Experiment => one;
  const ofTraffic = experiments.filter(({ cases }) => cases?.rewinds).map(byDefault);
  if (hasOnlyTraffic(application)) return { all: ofTraffic };
  const withCases = experiments.filter(
    ({ cases, notPromised, onlyByFullName }) => cases !== undefined && !onlyByFullName && notPromised === undefined,
  );
  if (isWriteOnly(application) && withCases.length > 0) return { all: withCases.map(byDefault) };
  const isOfHosting = ({ name }: Experiment) => application.hosting.experiments?.some((one) => one.name === name);
  const all = experiments.filter((one) =>
    isApplication ? suiteOf(one) === APP_SUITE : one.isOfApplication !== true || isOfHosting(one),
  );
  const names = all.filter(({ onlyIfNamed }) => !onlyIfNamed).map(({ name }) => name);
  return isApplication
    ? { all: [...all, ...ofTraffic], quick: quickNames(application, names).slice(0, QUICK_EXPERIMENTS) }
    : { all };
}
