import { type Call, type Checker, linearizable, type Model } from '@qflow/checkers';

/** `open`: it runs, or has ended and nobody was told; `over`: it has ended, and nobody knows how. */
type State = 'open' | 'paused' | 'over' | 'completed' | 'failed' | 'aborted';

const ended: ReadonlySet<unknown> = new Set<State>(['over', 'completed', 'failed', 'aborted']);

/** Reads operations `pause`, `resume`, `abort` and `inspect` of the workload `flows`. */
export function executionsAnswer(): Checker {
  return {
    ...linearizable({ model: execution() as Model }),
    name: 'executions-answer',
    meaning:
      'What is said of an execution fits what was done to it: one that is paused stands still until somebody resumes it, and one that has ended stays as it is.',
    category: 'safety',
  };
}

const execution = (): Model<State> => ({
  name: 'execution',
  init: () => 'open',
  callOf: ({ f, value, result, outcome }) =>
    outcome === 'fail' || !['pause', 'resume', 'abort', 'inspect'].includes(f) ? undefined : { f, value, result },
  step: after,
  describe: ({ f, result }) => `${f}: ${JSON.stringify(result)}`,
});

function after(state: State, { f, result }: Call): State | undefined {
  if (f === 'inspect') return inspected(state, result);
  const leadsTo = { pause: 'paused', resume: 'open', abort: 'aborted' }[f] as State;
  const mayDo = { pause: state === 'open', resume: state === 'paused', abort: state === 'open' || state === 'paused' }[
    f
  ];
  if (result === undefined) return mayDo ? leadsTo : state;
  if (result !== 'refused') return mayDo ? leadsTo : undefined;
  // Whoever runs may have ended meanwhile. One that runs, or has, cannot be resumed.
  if (state === 'open') return f === 'resume' ? 'open' : 'over';
  return mayDo ? undefined : state;
}

function inspected(state: State, result: unknown): State | undefined {
  if (result === undefined) return state;
  // Of those that ended some time ago nobody knows any more.
  if (result === 'refused') return ended.has(state) ? state : state === 'open' ? 'over' : undefined;
  if (state === 'open')
    return result === 'running'
      ? 'open'
      : ['completed', 'failed'].includes(String(result))
        ? (result as State)
        : undefined;
  if (state === 'over') return ['completed', 'failed'].includes(String(result)) ? (result as State) : undefined;
  return result === state ? state : undefined;
}
