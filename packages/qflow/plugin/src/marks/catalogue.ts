import type { History } from '@qflow/checkers';
import type { Mark } from '@qflow/core';
import { answers } from './answers.ts';
import { disks } from './disks.ts';
import { leaders } from './leaders.ts';
import { returns } from './returns.ts';

/** Every mark. The seeds that run with the tests have to reach each of them at least once. */
export const markCatalogue: readonly Mark[] = [...leaders, ...returns, ...disks, ...answers];

/** Names of the marks that a history reaches, in the order of the catalogue. */
export const marksOf = (history: History): readonly string[] =>
  markCatalogue.filter((mark) => mark.isReached(history)).map(({ name }) => name);
