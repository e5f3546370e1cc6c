import { at, choose, type Experiment, FUSE_DISK, fitted, needsOf, slowDisk } from '@qflow/core';
import { expect, test } from 'vitest';
import { httpSystem } from '../../description/target.ts';
import { writesAndNodes } from '../acknowledged-writes.ts';
import { withStorageSuite } from './suite.ts';

const targetWith = (more: object = {}) =>
  httpSystem({ nodes: 1, start: 'web {port} {data}', read: 'GET /{key}', write: 'PUT /{key} {value}', ...more }).target;

const chosen = (names: readonly string[], own = [writesAndNodes], target = targetWith()) =>
  choose(withStorageSuite(own, target), names).map(({ name }) => name);

test('runs only when it is named', () => {
  expect(chosen([])).toEqual([writesAndNodes.name]);
  expect(chosen(['storage'])).toHaveLength(5);
});

test('leaves its name to an older suite of the user', () => {
  expect(chosen(['storage'], [{ ...writesAndNodes, name: 'storage/own' }])).toEqual(['storage/own']);
});

test('tests each service that has {data}', () => {
  const services = { queue: { start: 'queue {port} {data}' }, worker: { start: 'work {queue}' } };

  expect(chosen(['storage/full-disk'], [], targetWith({ services }))).toEqual([
    'storage/full-disk-server',
    'storage/full-disk-queue',
  ]);
});

test('a slow disk takes the FUSE disk, unless the fault is optional', () => {
  const target = targetWith();
  const needsWith = (options: { ifPossible?: true }) => {
    const timeline = [...writesAndNodes.timeline, at(7_500, slowDisk({ nodes: 'all' }), options)];
    const environment = { name: 'processes', offers: target.offers! };
    return needsOf(fitted({ ...writesAndNodes, timeline }, { target, environment }) as Experiment);
  };

  expect(needsWith({})).toContain(FUSE_DISK);
  expect(needsWith({ ifPossible: true })).not.toContain(FUSE_DISK);
});
