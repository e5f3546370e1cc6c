import { type Checker, linearizable, type Model } from '@qflow/checkers';
import { type Answers, answering } from '../answering.ts';

interface Register {
  readonly value: string | null;
  readonly version: number;
}

/** Reads operations `look`, `put`, `put-if-value` and `put-if-version` of the workload `everything`. */
export function versionsAnswer(): Checker {
  const model = answering<Register>('versioned-register', { value: null, version: 0 }, answers);
  return {
    ...linearizable({ model: model as Model }),
    name: 'versions-answer',
    meaning: 'Every change gives a register its next version. A change whose condition fails says what is there.',
    category: 'safety',
  };
}

function put(before: Register, { value }: Pick<Register, 'value'>): readonly [Register, unknown] {
  const version = before.version + 1;
  return [{ value, version }, { written: version }];
}

const answers: Answers<Register> = {
  look: (before) => [before, before],
  put,
  'put-if-value': (before, asked: Pick<Register, 'value'> & { readonly expected: string | null }) =>
    asked.expected === before.value ? put(before, asked) : [before, before],
  'put-if-version': (before, asked: Register) =>
    asked.version === before.version ? put(before, asked) : [before, { conflict: before.version }],
};
