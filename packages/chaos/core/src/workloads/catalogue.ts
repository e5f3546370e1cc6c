import { blocks } from './blocks.ts';
import { broadcast } from './broadcast.ts';
import { increments, uniqueIds } from './counters.ts';
import { documents } from './documents.ts';
import { listAppend, longFork, rwRegister, transfers } from './isolation.ts';
import { leases } from './leases.ts';
import { messageLog, messageQueue } from './messages.ts';
import { register } from './register.ts';
import { set } from './set.ts';
import { spending } from './spending.ts';
import { transactions } from './transactions.ts';

/** Every workload that fits any system, by name, as in `workloads.leases()`. */
export const workloads = {
  register,
  set,
  spending,
  transactions,
  'list-append': listAppend,
  'rw-register': rwRegister,
  'long-fork': longFork,
  transfers,
  leases,
  'message-queue': messageQueue,
  'message-log': messageLog,
  increments,
  'unique-ids': uniqueIds,
  broadcast,
  documents,
  blocks,
} as const;
