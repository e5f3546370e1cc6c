export const lostWriteAdvice =
  'Confirm a write only once it is on disk (fsync); in a cluster, on the disks of a majority.';
