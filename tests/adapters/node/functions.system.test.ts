import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { raceSchool, schoolWith } from './school.ts';

const options = { ...needs(existsSync('/usr/lib/postgresql'), 'PostgreSQL'), timeout: 300_000 };

test(
  'a guessed function and a server action exceed their limits, and a lock in memory is partial',
  options,
  async () => {
    const { said, status, endpoints } = await raceSchool('1');

    expect({ status, endpoints }, said).toEqual({ status: 1, endpoints: schoolWith('failed') });
  },
);
