import * as z from 'zod';
import { bandwidth, bandwidthSchema } from './bandwidth.ts';
import { oldDisk, oldDiskSchema } from './byzantine/old-disk.ts';
import { garble, garbleSchema, withhold, withholdSchema } from './byzantine/on-links.ts';
import { sybils, sybilsSchema } from './byzantine/sybils.ts';
import { drawDivisions, twin, twinSchema } from './byzantine/twin.ts';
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
import type { SearchUsage } from './search-usage.ts';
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
  garble,
  holdConnections,
  httpError,
  latency,
  littleMemory,
  loseResponses,
  oldDisk,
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
  sybils,
  terminate,
  truncateResponses,
  twin,
  wipe,
  withhold,
};

interface Entry {
  readonly schema: z.ZodType;
  readonly make: (options: never) => Fault;
  readonly examples?: readonly object[];
  /** Absent: a search on a real system does not draw it. `place` decides which scenario a seed generates, so a new kind comes last. */
  readonly search?: SearchUsage & { readonly place: number };
}

/**
 * Every kind of fault that fits any system: the shape of its data, how the fault is made of it again, and options to try it with where it has ways
 * of its own. They are small ones: whoever tries all faults waits for the effect of each.
 */
export const faultCatalogue = {
  crash: { schema: crashSchema, make: crash, search: { place: 1, on: 'node', quiet: true, outage: true } },
  terminate: { schema: terminateSchema, make: terminate, search: { place: 2, on: 'node', quiet: true } },
  pause: { schema: pauseSchema, make: pause, search: { place: 3, on: 'node', quiet: true } },
  slow: { schema: slowSchema, make: slow, search: { place: 4, on: 'node' } },
  'slow-disk': {
    schema: slowDiskSchema,
    make: slowDisk,
    examples: [{ syncMs: [20, 20] }],
    search: { place: 10, on: 'disk' },
  },
  'skew-clock': {
    schema: skewClockSchema,
    make: skewClock,
    examples: [{ aheadMs: 1_000 }],
    search: { place: 6, on: 'node', variants: [{ aheadMs: 60_000 }, { aheadMs: -60_000 }] },
  },
  'full-disk': {
    schema: fullDiskSchema,
    make: fullDisk,
    search: { place: 9, on: 'disk', variants: [{ reboot: true }] },
  },
  'power-failure': {
    schema: powerFailureSchema,
    make: powerFailure,
    search: { place: 7, on: 'disk', outage: true, variants: [{}, { keep: 'metadata' }, { keep: 'random' }] },
  },
  'disk-error': {
    schema: diskErrorSchema,
    make: diskError,
    // With a reboot, since a sound store may refuse all writes from an I/O error until its next start.
    search: { place: 8, on: 'disk', variants: [{ reboot: 'at-once' }, { nth: 2 }, { on: 'write' }] },
  },
  'crash-points': { schema: crashPointsSchema, make: crashPoints },
  'corrupt-files': {
    schema: corruptFilesSchema,
    make: corruptFiles,
    search: { place: 23, on: 'disk', onlyIfNamed: true },
  },
  'few-descriptors': {
    schema: fewDescriptorsSchema,
    make: fewDescriptors,
    search: { place: 24, on: 'node', onlyIfNamed: true },
  },
  'little-memory': {
    schema: littleMemorySchema,
    make: littleMemory,
    examples: [{ megabytes: 500 }],
    search: { place: 25, on: 'node', onlyIfNamed: true },
  },
  'exhaust-cpu': {
    schema: exhaustCpuSchema,
    make: exhaustCpu,
    examples: [{ share: 0.5 }],
    search: { place: 5, on: 'node' },
  },
  'hold-connections': {
    schema: holdConnectionsSchema,
    make: holdConnections,
    search: { place: 26, on: 'node', onlyIfNamed: true },
  },
  restart: { schema: restartSchema, make: restart },
  wipe: { schema: wipeSchema, make: wipe, search: { place: 22, on: 'disk', quiet: true, onlyIfNamed: true } },
  relapse: { schema: relapseSchema, make: relapse, examples: [{ event: 'chunk', nth: 2, times: 3 }] },
  'crash-loop': { schema: crashLoopSchema, make: crashLoop, examples: [{ event: 'said', nth: 1, forMs: 1 }] },
  'damage-log': { schema: damageLogSchema, make: damageLog, examples: [{ how: 'tear' }, { how: 'flip' }] },
  bandwidth: {
    schema: bandwidthSchema,
    make: bandwidth,
    examples: [{ bytesPerSecond: 100_000 }],
    search: { place: 16, on: 'links', degrades: true, variants: [{ bytesPerSecond: 100_000 }] },
  },
  latency: {
    schema: latencySchema,
    make: latency,
    examples: [{ delayMs: 200 }],
    search: { place: 14, on: 'links', degrades: true, variants: [{ delayMs: 50 }, { delayMs: 200 }] },
  },
  'packet-fault': {
    schema: packetFaultSchema,
    make: packetFault,
    examples: [{ what: 'duplication', share: 0.5 }],
    search: {
      place: 17,
      on: 'links',
      degrades: true,
      variants: ['duplication', 'reordering'].map((what) => ({ what, share: 0.3 })),
    },
  },
  'packet-loss': {
    schema: packetLossSchema,
    make: packetLoss,
    examples: [{ share: 0.5, retransmitMs: 5 }],
    search: { place: 15, on: 'links', degrades: true, variants: [{ share: 0.2 }] },
  },
  partition: {
    schema: partitionSchema,
    make: partition,
    examples: [{}, { flapping: { cutMs: 20, wholeMs: 20 } }],
    search: {
      place: 11,
      on: 'links',
      quiet: true,
      variants: [{ shape: 'aside' }, { shape: 'aside', way: 'from' }, { shape: 'aside', way: 'to' }],
    },
  },
  'reset-links': { schema: resetLinksSchema, make: resetLinks, search: { place: 12, on: 'links' } },
  'short-connections': { schema: shortConnectionsSchema, make: shortConnections, examples: [{ bytes: 1_000 }] },
  'stall-links': { schema: stallLinksSchema, make: stallLinks, search: { place: 13, on: 'links' } },
  'refuse-connections': {
    schema: refuseConnectionsSchema,
    make: refuseConnections,
    search: { place: 18, on: 'calls' },
  },
  'lose-responses': { schema: loseResponsesSchema, make: loseResponses, search: { place: 19, on: 'calls' } },
  'http-error': {
    schema: httpErrorSchema,
    make: httpError,
    search: { place: 20, on: 'http', variants: [{ status: 500 }, { status: 429, retryAfterSeconds: 1 }] },
  },
  'truncate-responses': { schema: truncateResponsesSchema, make: truncateResponses, search: { place: 21, on: 'http' } },
  twin: {
    schema: twinSchema,
    make: twin,
    search: {
      place: 27,
      on: 'links',
      isByzantine: true,
      variants: [{ divisions: [{ apart: false }] }],
      draw: drawDivisions,
    },
  },
  'old-disk': {
    schema: oldDiskSchema,
    make: oldDisk,
    search: { place: 28, on: 'disk', isByzantine: true, onlyIfNamed: true },
  },
  garble: { schema: garbleSchema, make: garble, search: { place: 29, on: 'links', isByzantine: true } },
  withhold: {
    schema: withholdSchema,
    make: withhold,
    search: { place: 30, on: 'links', isByzantine: true, variants: [{}, { delayMs: 800 }] },
  },
  sybils: { schema: sybilsSchema, make: sybils },
} as const satisfies Record<string, Entry>;

type Schema = (typeof faultCatalogue)[keyof typeof faultCatalogue]['schema'];
const schemas = Object.values(faultCatalogue).map(({ schema }) => schema) as [Schema, ...Schema[]];
const dataSchema = z.discriminatedUnion('kind', schemas);

/** The fault that this data stands for. @throws z.ZodError when it is none */
export function faultFrom(data: FaultData): Fault {
  const checked = dataSchema.parse(data);
  // Each kind's data is what its own maker takes, which the compiler cannot follow through the catalogue.
  return (faultCatalogue[checked.kind].make as (options: typeof checked) => Fault)(checked);
}
