// The rules of `loseResponses` that the proxy of processes and the relay of containers share.

/** Most responses have to arrive, or a caller would never get to the last step of a transaction, nor finish a retry. */
export const lossShares = { write: 1 / 3, unknown: 1 / 6, read: 1 / 12, setup: 0 };

export type Purpose = keyof typeof lossShares;
