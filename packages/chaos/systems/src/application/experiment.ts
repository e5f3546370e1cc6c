import type { Checker } from '@qflow/checkers';
import { type Experiment, experiment, register } from '@qflow/core';
import { answersUnderstood } from '../system/understood.ts';
import { type Application, hasOnlyTraffic, isWriteOnly } from './application.ts';
import { frameworkChecks } from './checks/by-name.ts';
import { freshResponses } from './checks/fresh-responses.ts';
import { honestErrors } from './checks/honest-errors.ts';
import { itemCheck } from './checks/items.ts';
import { ownValues } from './checks/own-values.ts';
import { invariant } from './invariant.ts';
import { outsideNamed } from './outside.ts';
import { atWork } from './signals.ts';
import { items } from './workload.ts';

export const APP_SUITE = 'app';
/** The default of `promises.within`. */
export const WITHIN_MS = 10_000;
const MOST_NODES = 64;
const NO_READ =
  'No write has a "read", so a lost one would not show. Add a "read", or run "races" and "calls", which need none.';
const NO_REQUEST = 'A load needs "operations" or a "read". Recorded traffic serves only "races" and "calls".';

type Definition = Pick<Experiment, 'name' | 'question' | 'timeline'> &
  Partial<Pick<Experiment, 'expectation' | 'checks' | 'harmMs'>>;

/** An experiment of the suite `app`. `withItems` gives it the workload and the promises of its application. */
export const appExperiment = ({ checks = [], ...definition }: Definition): Experiment =>
  experiment({
    expectation: 'Every process stays alive, service returns, and every promise holds.',
    isOfApplication: true,
    cluster: { nodes: 1 },
    workload: register(),
    baselineMs: 1_500,
    beyondTolerance: { nodes: MOST_NODES, why: 'requests may fail while a service is away' },
    recovery: { withinMs: WITHIN_MS },
    checks: [answersUnderstood(), ...checks],
    ...definition,
  });

/** These judge the operations of registers and sets. */
const ofStores = [
  'linearizable',
  'no-lost-writes',
  'no-lost-elements',
  'set-full',
  'no-altered-elements',
  'no-misplaced-values',
  'eventually-consistent',
];

/** The same faults with the application's own requests, and its promises in place of the checks of a store. */
export function withItems(written: Experiment, application: Application): Experiment {
  const workload = items(application);
  // A question about lost writes has no answer without writes.
  if (written.workload.name !== 'register' && (written.workload.name !== 'set' || workload.isReadOnly)) return written;

  const loadShare = Math.min(1, workload.ratePerSecond / written.workload.ratePerSecond);
  const others = written.checks
    .filter(({ name }) => ![...ofStores, ...frameworkChecks].includes(name))
    .map((check) => check.relaxedTo?.({ loadShare }) ?? check);
  const checks = [...promisesOf(application), ...others];
  return {
    ...written,
    ...(isWriteOnly(application) && { notPromised: NO_READ }),
    ...(hasOnlyTraffic(application) && { notPromised: NO_REQUEST }),
    isOfApplication: true,
    workload: written.isOfApplication ? { ...workload, aroundSignal: atWork(application) } : workload,
    checks: checks.filter(({ name }, place) => checks.findIndex((check) => check.name === name) === place),
    leftOut: [
      ...(written.leftOut ?? []),
      ...written.checks.flatMap(({ name }) =>
        name === 'linearizable' ? [{ what: name, why: 'an application is judged by its promises' }] : [],
      ),
    ],
  };
}

function promisesOf(application: Application): readonly Checker[] {
  const stated = (['kept', 'becomes', 'once'] as const).filter((promise) =>
    application.operations.some(
      ({ effect, becomes, once, isRetried, read }) =>
        ({ kept: effect, becomes, once: once ?? (isRetried && read) })[promise],
    ),
  );
  return [
    ...stated.map((name) => itemCheck(name, application)),
    ...(application.operations.some(({ read, hasValue }) => read && hasValue) ? [ownValues(application)] : []),
    ...(application.operations.some(({ hasValue, chain, overwrites }) => hasValue && (overwrites || chain.length > 1))
      ? [freshResponses]
      : []),
    ...(application.invariant === undefined ? [] : [invariant()]),
    honestErrors(application.requests),
    ...(application.hosting.refusesOutside ? [outsideNamed] : []),
  ];
}
