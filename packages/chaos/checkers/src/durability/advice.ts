export const lostWriteAdvice =
  'Acknowledged writes were not durable. Check the settings for the write concern, synchronous replication and fsync. A write may be confirmed only once it is on disk; in a cluster, on the disks of a majority.';
