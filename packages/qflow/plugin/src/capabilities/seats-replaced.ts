import type { Harm } from '@qflow/core';

export const seatsReplaced = {
  name: 'seats.replace',
  command: 'new keys in the configuration of the dead node, and "qflow approve" as each of the others',
  undone: null,
} as const satisfies Harm;
