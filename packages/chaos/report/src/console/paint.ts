import type { ChaosVerdict } from '@qflow/core';
import picocolors from 'picocolors';
import type { Remark } from '../remarks.ts';

/** The colour of each verdict, or none. */
export function paintOf(colors: boolean): (verdict: ChaosVerdict | Remark['kind']) => (text: string) => string {
  const paint = picocolors.createColors(colors);
  const paints = {
    pass: paint.green,
    fail: paint.red,
    aborted: paint.magenta,
    inconclusive: paint.yellow,
    'not-runnable': paint.dim,
    warning: paint.yellow,
    accepted: paint.cyan,
  };
  return (verdict) => paints[verdict];
}
