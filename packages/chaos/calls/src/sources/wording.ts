import { counted } from '@qflow/core';

/** The first line of a run. @param observed such as `212 tests` */
export const describeObserved = (observed: string, tookMs: number, writeEndpoints: number): string =>
  `Observed ${observed} in ${(tookMs / 1_000).toFixed(Number(tookMs < 10_000))} s: ${counted(writeEndpoints, 'write endpoint')}`;
