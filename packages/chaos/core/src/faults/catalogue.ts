import * as z from 'zod';
import { bandwidth, bandwidthSchema } from './bandwidth.ts';
import { corruptFiles, corruptFilesSchema } from './corrupt-files.ts';
import { crash, crashSchema } from './crash.ts';
import { crashLoop, crashLoopSchema } from './crash-loop.ts';
import { crashPoints, crashPointsSchema } from './crash-points.ts';
import { damageLog, damageLogSchema } from './damage-log.ts';
import { diskError, diskErrorSchema } from './disk-error.ts';
import { exhaustCpu, exhaustCpuSchema } from './exhaust-cpu.ts';
import type { Fault, FaultData } from './fault.ts';
import { fewDescriptors, fewDescriptorsSchema } from './few-descriptors.ts';
import { fullDisk, fullDiskSchema } from './full-disk.ts';
import { holdConnections, holdConnectionsSchema } from './hold-connections.ts';
import { httpError, httpErrorSchema } from './http-error.ts';
import { latency, latencySchema } from './latency.ts';
import { littleMemory, littleMemorySchema } from './little-memory.ts';
import { loseResponses, loseResponsesSchema } from './lose-responses.ts';
import { packetFault, packetFaultSchema } from './packet-fault.ts';
import { packetLoss, packetLossSchema } from './packet-loss.ts';
import { partition, partitionSchema } from './partition.ts';
import { pause, pauseSchema } from './pause.ts';
import { powerFailure, powerFailureSchema } from './power-failure.ts';
import { refuseConnections, refuseConnectionsSchema } from './refuse-connections.ts';
import { relapse, relapseSchema } from './relapse.ts';
import { resetLinks, resetLinksSchema } from './reset-links.ts';
import { restart, restartSchema } from './restart.ts';
import { shortConnections, shortConnectionsSchema } from './short-connections.ts';
import { skewClock, skewClockSchema } from './skew-clock.ts';
import { slow, slowSchema } from './slow.ts';
import { slowDisk, slowDiskSchema } from './slow-disk.ts';
import { stallLinks, stallLinksSchema } from './stall-links.ts';
import { terminate, terminateSchema } from './terminate.ts';
import { truncateResponses, truncateResponsesSchema } from './truncate-responses.ts';
import { wipe, wipeSchema } from './wipe.ts';

export {
  bandwidth,
  corruptFiles,
  crash,
  crashLoop,
  crashPoints,
  damageLog,
  diskError,
  exhaustCpu,
  fewDescriptors,
  fullDisk,
  holdConnections,
  httpError,
  latency,
  littleMemory,
  loseResponses,
  packetFault,
  packetLoss,
  partition,
  pause,
  powerFailure,
  refuseConnections,
  relapse,
  resetLinks,
  restart,
  shortConnections,
  skewClock,
  slow,
  slowDisk,
  stallLinks,
  terminate,
  truncateResponses,
  wipe,
};

/**
 * Every kind of fault that fits any system: the shape of its data, how the fault is made of it again, and options to try it with where it has ways
 * of its own. They are small ones: whoever tries all faults waits for the effect of each.
 */
export const faultCatalogue = {
  crash: { schema: crashSchema, make: crash },
  terminate: { schema: terminateSchema, make: terminate },
  pause: { schema: pauseSchema, make: pause },
  slow: { schema: slowSchema, make: slow },
  'slow-disk': { schema: slowDiskSchema, make: slowDisk, examples: [{ syncMs: [20, 20] }] },
  'skew-clock': { schema: skewClockSchema, make: skewClock, examples: [{ aheadMs: 1_000 }] },
  'full-disk': { schema: fullDiskSchema, make: fullDisk },
  'power-failure': { schema: powerFailureSchema, make: powerFailure },
  'disk-error': { schema: diskErrorSchema, make: diskError },
  'crash-points': { schema: crashPointsSchema, make: crashPoints },
  'corrupt-files': { schema: corruptFilesSchema, make: corruptFiles },
  'few-descriptors': { schema: fewDescriptorsSchema, make: fewDescriptors },
  'little-memory': { schema: littleMemorySchema, make: littleMemory, examples: [{ megabytes: 500 }] },
  'exhaust-cpu': { schema: exhaustCpuSchema, make: exhaustCpu, examples: [{ share: 0.5 }] },
  'hold-connections': { schema: holdConnectionsSchema, make: holdConnections },
  restart: { schema: restartSchema, make: restart },
  wipe: { schema: wipeSchema, make: wipe },
  relapse: { schema: relapseSchema, make: relapse, examples: [{ event: 'chunk', nth: 2, times: 3 }] },
  'crash-loop': { schema: crashLoopSchema, make: crashLoop, examples: [{ event: 'said', nth: 1, forMs: 1 }] },
  'damage-log': { schema: damageLogSchema, make: damageLog, examples: [{ how: 'tear' }, { how: 'flip' }] },
  bandwidth: { schema: bandwidthSchema, make: bandwidth, examples: [{ bytesPerSecond: 100_000 }] },
  latency: { schema: latencySchema, make: latency, examples: [{ delayMs: 200 }] },
  'packet-fault': { schema: packetFaultSchema, make: packetFault, examples: [{ what: 'duplication', share: 0.5 }] },
  'packet-loss': { schema: packetLossSchema, make: packetLoss, examples: [{ share: 0.5, retransmitMs: 5 }] },
  partition: { schema: partitionSchema, make: partition, examples: [{}, { flapping: { cutMs: 20, wholeMs: 20 } }] },
  'reset-links': { schema: resetLinksSchema, make: resetLinks },
  'short-connections': { schema: shortConnectionsSchema, make: shortConnections, examples: [{ bytes: 1_000 }] },
  'stall-links': { schema: stallLinksSchema, make: stallLinks },
  'refuse-connections': { schema: refuseConnectionsSchema, make: refuseConnections },
  'lose-responses': { schema: loseResponsesSchema, make: loseResponses },
  'http-error': { schema: httpErrorSchema, make: httpError },
  'truncate-responses': { schema: truncateResponsesSchema, make: truncateResponses },
} as const;

type Schema = (typeof faultCatalogue)[keyof typeof faultCatalogue]['schema'];
const schemas = Object.values(faultCatalogue).map(({ schema }) => schema) as [Schema, ...Schema[]];
const dataSchema = z.discriminatedUnion('kind', schemas);

/** The fault that this data stands for. @throws z.ZodError when it is none */
export function faultFrom(data: FaultData): Fault {
  const checked = dataSchema.parse(data);
  // Each kind's data is what its own maker takes, which the compiler cannot follow through the catalogue.
  return (faultCatalogue[checked.kind].make as (options: typeof checked) => Fault)(checked);
}
