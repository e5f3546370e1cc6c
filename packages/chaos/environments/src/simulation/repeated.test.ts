import { ConnectionLost } from '@qflow/core';
import { expect, test } from 'vitest';
import { repeated } from './repeated.ts';

/** A node whose first answer comes when the test gives it, and a clock whose time comes when the test says so. */
function asked() {
  const questions: unknown[] = [];
  let answer: (given: unknown) => void = () => undefined;
  let ring: (() => void) | null = null;
  const ask = repeated(
    (_, question) => {
      questions.push(question);
      return questions.length === 1 ? new Promise((resolve) => (answer = resolve)) : Promise.resolve('again');
    },
    {
      share: 1,
      random: { unit: () => 0.5, between: () => 1 } as never,
      world: {
        size: 2,
        clock: {
          after(_: number, action: () => void) {
            ring = action;
            return { cancel: () => (ring = null) };
          },
        } as never,
      },
    },
  );
  return {
    questions,
    outcome: ask(0, 'write', (given) => given === 'refused'),
    answer: (given: unknown) => answer(given),
    comesAgain: () => ring?.(),
  };
}

test('a question that was refused does not come again', async () => {
  const { questions, outcome, answer, comesAgain } = asked();
  answer('refused');
  expect(await outcome).toBe('refused');
  comesAgain();
  expect(questions).toEqual(['write']);
});

test('once it is on its way again, a refusal says nothing about it', async () => {
  const { questions, outcome, answer, comesAgain } = asked();
  comesAgain();
  answer('refused');
  await expect(outcome).rejects.toThrow(ConnectionLost);
  expect(questions).toEqual(['write', 'write']);
});

test('what was answered may come again at any time', async () => {
  const { questions, outcome, answer, comesAgain } = asked();
  answer('done');
  expect(await outcome).toBe('done');
  comesAgain();
  expect(questions).toEqual(['write', 'write']);
});
