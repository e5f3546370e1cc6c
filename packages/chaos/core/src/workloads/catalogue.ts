import { register } from './register.ts';
import { set } from './set.ts';
import { spending } from './spending.ts';
import { transactions } from './transactions.ts';

/** Every workload that fits any system, by the name under which targets say that they serve it. */
export const workloadCatalogue = {
  register,
  set,
  spending,
  transactions,
} as const;
