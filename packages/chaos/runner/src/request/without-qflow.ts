import { existsSync } from 'node:fs';
import { Misuse } from '@qflow/core';

/** Only the wheel has this file, which scripts/wheel.mjs writes. */
const marker = new URL('../../dist/without-qflow.txt', import.meta.url);

/** Each experiment would otherwise end as inconclusive, for want of a native library. @throws Misuse */
export function refuseMissingQflow(): void {
  if (!existsSync(marker)) return;
  throw new Misuse(
    '--target',
    'this run would test Qflow, which only the npm package has; to test your own system, use "qflow-chaos test", or name its chaos.yaml',
  );
}
