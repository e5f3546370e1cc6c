export const isolationAdvice =
  'Transactions were less isolated than promised (promises.isolation). Check the isolation level of the sessions, and whether reads go to replicas. A commit has to be refused if anything that its transaction read has changed since.';
