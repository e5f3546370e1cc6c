import { isNamedAmount } from './names.ts';

const STEP = /\b(\w+) = \(?[\w.]*\b\1 [-+] |^h?(incr|decr)/i;
const SUPPLY = /balance|stock|credit/i;

/** Whether a write seems to change a number that matters. It only ranks paths and cases, so a name is evidence enough. */
export function changesNumber({ shape }: { readonly shape: string }): boolean {
  const written = shape.replace(/ (where|returning) .*/, '');
  return STEP.test(written) || SUPPLY.test(written) || isNamedAmount(written);
}
