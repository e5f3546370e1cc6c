import { expect, test } from 'vitest';
import { coreUsages } from './offer.ts';

test('the kinds of faults keep the order on which the scenario of a stored seed depends', () => {
  const pinned = `crash terminate pause slow exhaust-cpu skew-clock power-failure disk-error full-disk slow-disk
    partition reset-links stall-links latency packet-loss bandwidth packet-fault refuse-connections lose-responses
    http-error truncate-responses wipe corrupt-files few-descriptors little-memory hold-connections`.split(/\s+/);

  expect([...coreUsages.keys()].slice(0, pinned.length)).toEqual(pinned);
});
