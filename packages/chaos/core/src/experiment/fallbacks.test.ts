import { pass } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { WIPE_ON_REQUEST } from '../cluster/harms/disk-wiped.ts';
import { FUSE_DISK } from '../cluster/volumes.ts';
import { crash } from '../faults/crash.ts';
import { damageLog } from '../faults/damage-log.ts';
import type { Fault } from '../faults/fault.ts';
import { fullDisk } from '../faults/full-disk.ts';
import { skewClock } from '../faults/skew-clock.ts';
import { slowDisk } from '../faults/slow-disk.ts';
import { wipe } from '../faults/wipe.ts';
import { register } from '../workloads/register.ts';
import { experiment } from './define.ts';
import type { Experiment } from './experiment.ts';
import { fitted } from './fits.ts';
import { at } from './timeline.ts';

const one = { nodes: { role: 'any', count: 1 } } as const;
const offers = ['processes.kill', 'processes.restart', 'clocks.jump', WIPE_ON_REQUEST, FUSE_DISK];
const target = { name: 'store', workloads: ['register'], offers, tolerance: () => 1 };

function withFault(fault: Fault, options: { ifPossible?: true }, offered = offers) {
  const written = experiment({
    name: 'nodes/disks',
    question: 'Is it?',
    expectation: 'It is.',
    cluster: { nodes: 3 },
    workload: register(),
    timeline: [at(0, crash(one), { lastsMs: 500 }), at(1_000, fault, { lastsMs: 500, ...options })],
    recovery: { withinMs: 1_000 },
    checks: [{ name: 'holds', check: () => pass() }],
  });
  return fitted(written, { target, environment: { name: 'processes', offers: offered } }) as Experiment;
}

const whyLeftOut = (fault: Fault, offered = offers) =>
  withFault(fault, { ifPossible: true }, offered).leftOut?.[0]?.why;

test.each([wipe(one), slowDisk(one), fullDisk(one)])(
  'an optional $name is left out, and a written one runs',
  (fault) => {
    expect(withFault(fault, {}).timeline).toHaveLength(2);
    expect(withFault(fault, { ifPossible: true }).timeline).toHaveLength(1);
    expect(whyLeftOut(fault)).toBe(
      `This experiment does not inject "${fault.name}" into target "store" unasked. An experiment that you write can.`,
    );
  },
);

test('the reason tells what a written experiment would lack in this environment', () => {
  const withoutFuse = offers.filter((offer) => offer !== FUSE_DISK);

  expect(whyLeftOut(slowDisk(one), withoutFuse)).toContain(
    `can, but not here. ${withFault(slowDisk(one), {}, withoutFuse)}`,
  );
});

test.each([damageLog({ ...one, how: 'tear' }), skewClock({ ...one, rate: 2 })])(
  'an optional $name that no experiment can inject has the reason of a written one',
  (fault) => {
    expect(whyLeftOut(fault)).toContain('cannot be done');
    expect(whyLeftOut(fault)).toBe(withFault(fault, {}));
  },
);
