import { expect, test } from 'vitest';
import { loop } from '../../testing/actors.ts';
import { charge, simulate } from '../../testing/simulate.ts';

test.each([1_500, 2_000, 2_400])(
  'a heartbeat every %i ms is a timer, although it follows each request',
  async (pauseMs) => {
    const { cases, rules } = await simulate('calls', {
      spend: async (request) => void (await charge(request)),
      // Beside a poller, the first use of an operation is watched for longer.
      boot: (process) =>
        Promise.all([
          loop((db) => db.find('tasks', () => false))(process),
          loop((db) => db.update('workers', 1, () => ({ isAlive: true })), pauseMs)(process),
        ]),
      tested: 'card',
    });

    expect(rules).toEqual([]);
    expect(new Set(cases.map(({ call }) => call).filter((call) => call.includes('workers')))).toEqual(
      new Set(['(a timer) server → db: update workers']),
    );
  },
);
