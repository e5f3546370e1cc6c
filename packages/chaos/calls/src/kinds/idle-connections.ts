import { type CaseSpec, NOTHING, type Quota } from '../cases/case.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { faultCase, type Model, modelOf } from './faults/model.ts';
import type { Kind } from './kind.ts';

const quota: Quota = { of: 'cuts of idle connections', most: 1, isForRun: true };

/** Every connection breaks while nothing runs. That leaves broken ones in pools, so it comes late. */
export const idleConnections: Kind<CaseSpec, Model> = {
  name: 'idle-connections',
  noun: 'cuts of idle connections',
  description: 'Cuts all idle connections, which finds a process that exits over a lost connection.',
  suites: ['calls'],
  needs: ['connections'],
  breaks: 'connections',
  learn: modelOf,
  plan: () => [{ call: 'all idle connections', fault: 'cut', rank: 6, whenBrief: { quota } }],
  caseOf: (_, context, model) =>
    faultCase(context, model, async ({ recorder, processes, run }) => {
      const { length } = run.exits();
      await recorder.tap.disconnect(processes.own.map(({ name }) => name));
      await recorder.tap.disconnect([]);
      await recorder.until('exit', () => run.exits().length - length >= processes.own.length, WAITS.exit.ms);
      return { ...NOTHING, event: 'all idle connections were cut' };
    }),
};
