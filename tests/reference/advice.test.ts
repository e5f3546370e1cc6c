import * as library from '@qflow/checkers';
import { fitted, frameworkChecks, type Liveness } from '@qflow/core';
import { expect, test } from 'vitest';
import * as ofSuites from '../../packages/chaos/suites/src/checks/index.ts';
import { buildsStart } from '../../packages/chaos/systems/src/experiments/upgrade/builds-start.ts';
import { noMisplacedValues } from '../../packages/chaos/systems/src/system/misplaced.ts';
import { setups } from './setups.ts';
import { checksIn, makersIn } from './summaries.ts';

type Check = Pick<library.Checker, 'name' | 'advice' | 'promise'>;

const neverFail = ['completed-operations', 'answers-understood', 'syncs-its-data'];
/** These judge the user's own code, and advise only where the evidence points to a cause. */
const ofApplications = ['lives', 'recovers'];

const makers = { ...library, ...ofSuites } as unknown as Record<string, (options: object) => Check>;
const exported = ['chaos/checkers/src', 'chaos/suites/src/checks']
  .flatMap((folder) => makersIn(folder, 'Checker'))
  // `asRead` only wraps another check.
  .flatMap(({ maker }) => (maker === 'asRead' ? [] : (makers[maker]?.({}) ?? [])));
const onOtherStores = setups
  .filter(({ kind }) => kind !== 'qflow' && kind !== 'application')
  .flatMap((setup) => setup.experiments.map((one) => fitted(one, setup)))
  .flatMap((one) => (typeof one === 'string' || one.isOfApplication ? [] : one.checks));
const made: readonly Check[] = [...exported, ...onOtherStores, noMisplacedValues(), buildsStart()];
const folders = ['checkers/src', 'suites/src/checks', 'systems/src/experiments', 'systems/src/system'];
const names = new Set([...folders.flatMap((folder) => checksIn(`chaos/${folder}`)), ...made].map(({ name }) => name));

const adviceOf = ({ advice }: Check): string => (typeof advice === 'function' ? advice([]) : advice) ?? '';
const isBrief = (check: Check): boolean => adviceOf(check) !== '' && adviceOf(check).split('. ').length <= 3;

test.each([...names].filter((name) => !neverFail.includes(name)))(
  'the check %s has advice of up to three sentences',
  (name) => {
    const check = made.find((one) => one.name === name);

    expect(check, 'add it to `made`').toBeDefined();
    expect(check).toSatisfy(isBrief);
  },
);

test.each<Partial<Liveness> | null>([null, { madeProgress: true }, { madeProgress: false, could: true }])(
  'each check of the run has such advice, with the liveness %j',
  (liveness) => {
    const checks = frameworkChecks(liveness as Liveness | null).filter(({ name }) => !ofApplications.includes(name));

    expect(checks.filter((check) => !isBrief(check)).map(({ name }) => name)).toEqual([]);
  },
);

test('a check that holds a system to a promise names it', () => {
  const bound = made.filter(({ promise }) => promise !== undefined);

  expect(bound).not.toEqual([]);
  for (const check of bound) expect(adviceOf(check), check.name).toContain(`promises.${check.promise}`);
});

test.each([
  ['linearizable', /promises\.consistency.*consistency level/],
  ['no-lost-writes', /durable.*write concern, synchronous replication and fsync/],
  ['fails-over', /promises\.failover.*election and heartbeat timeouts/],
  ['back-to-steady-state', /promises\.within.*back-off.*rejoin/],
])('the advice of %s names the promise and the kind of setting', (name, words) => {
  expect(adviceOf([...made, ...frameworkChecks(null)].find((one) => one.name === name)!)).toMatch(words);
});
