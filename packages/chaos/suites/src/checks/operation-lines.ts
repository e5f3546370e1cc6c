import type { Operation } from '@qflow/checkers';

export const nodeOf = ({ completion, invocation }: Operation): string =>
  completion?.node ?? invocation.node ?? 'a node';

/** The lines of the history that these operations consist of, as evidence. */
export const linesOf = (...of: readonly (Operation | undefined)[]) =>
  of.flatMap((operation) =>
    operation === undefined
      ? []
      : [{ ...operation.invocation }, ...(operation.completion === undefined ? [] : [{ ...operation.completion }])],
  );
