import type { ExperimentResult } from '@qflow/core';

/** Anchor of an experiment's section. */
export const anchorOf = ({ id }: Pick<ExperimentResult, 'id'>): string => id.replace(/[^A-Za-z0-9-]/g, '-');

export type HrefOf = (detail: Pick<ExperimentResult, 'id'>) => string;
