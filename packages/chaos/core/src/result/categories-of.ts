import { categoryNames } from '../experiment/categories.ts';
import type { ChaosTestCategoryResults, ChaosTestResults } from './result.ts';

/** The results of every suite: the five built-in ones, then all further ones. */
export const categoriesOf = (results: Omit<ChaosTestResults, 'summary'>): readonly ChaosTestCategoryResults[] => [
  ...categoryNames.map((name) => results[name]),
  ...(results.suites ?? []),
];
