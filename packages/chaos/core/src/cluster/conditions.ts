import * as z from 'zod';

const milliseconds = z.number().min(0).max(60_000);
const share = z.number().min(0).max(1);
/** Null: without limit. */
const limit = z.int().positive().nullable();
/** Index of the node that it is about; one that a smaller cluster does not have is left out. */
const node = z.int().min(0).max(63);

/** What the machine of one node gives it. */
const machineConditionsSchema = z.strictObject({
  node,
  /** Virtual time that each step of the node takes. */
  stepMs: milliseconds,
  /** Bytes of messages that wait while the node is busy; what comes beyond them is dropped. */
  inboxBytes: limit,
  /** Open logs and live links together. */
  descriptors: limit,
  connections: limit,
  /** Sandboxed tasks that run at one time. */
  workers: z.int().positive(),
  /** Memory of all sandboxed tasks that run at one time. */
  stepMemoryBytes: limit,
});

/** How the disk of one node is. */
const diskConditionsSchema = z.strictObject({
  node,
  writeMs: milliseconds,
  syncMs: milliseconds,
  /** Share of the crashes that leave half of the next record behind the last whole one. */
  tearing: share,
});

/** How the clock of one node is. */
const clockConditionsSchema = z.strictObject({
  node,
  /** Milliseconds that it counts in a true one. */
  rate: z.number().min(0.5).max(2),
  /** Its calendar jumps by so much, forth or back, so long after the world began. Null: it does not. */
  jump: z.strictObject({ atMs: z.number().min(0), byMs: z.number() }).nullable(),
});

/** What the world around a cluster is like, for environments that make their own world. What is null, or not named, is as usual. */
export const conditionsSchema = z.strictObject({
  /** What every direction of every link does to messages: a delay, up to so much more, and shares of the messages. */
  link: z
    .strictObject({
      delayMs: milliseconds,
      jitterMs: milliseconds,
      loss: share,
      duplicate: share,
      reorder: share,
    })
    .nullable(),
  limits: z.strictObject({
    /** Bytes that one direction of a link holds while it is cut. */
    linkQueueBytes: z.int().positive().nullable(),
    /**
     * Instructions of a sandboxed task that a machine carries out in a millisecond. The slower machines are, the less is to be
     * simulated of tasks that never end.
     */
    fuelPerMs: z.number().positive().optional(),
    /**
     * Sends, writes and the like that a node may still make, at most, after it was killed. It dies in the middle of what it does,
     * as of a real SIGKILL. Absent: it dies between two steps.
     */
    lastCalls: z.int().positive().optional(),
    /**
     * How long the system keeps what it compacts, forgets or lets expire some day: 1 as usual, 0 for as short as it can bear. What
     * takes days in use happens within seconds then. Absent: as usual.
     */
    horizon: share.optional(),
    /** Settings of the system that are not as usual, by the names that its target gives them: 0 is the least value, 1 the greatest. */
    knobs: z.record(z.string().max(64), share).optional(),
    /**
     * Share of the syncs and file reads that fail once with `EIO`, on every disk. It holds until so long after the world began, and not
     * while a node starts. Absent: none.
     */
    diskErrors: z.strictObject({ share, untilMs: z.number().min(0) }).optional(),
    /** Share of the requests that come a second time, up to some seconds later: as from an impatient client. Absent: none. */
    repeats: share.optional(),
    /** Share of the clients that believe the first refusal of a change, or ask two nodes for it at once. Absent: none. */
    rashClients: share.optional(),
    /**
     * When all is over, all links break so often, and one node after another starts anew, four times over: what nodes keep of each
     * time adds up, and shows. Absent: never.
     */
    renewals: z.int().positive().max(1_000).optional(),
  }),
  machines: z.array(machineConditionsSchema),
  disks: z.array(diskConditionsSchema),
  clocks: z.array(clockConditionsSchema),
});

export type MachineConditions = z.infer<typeof machineConditionsSchema>;
export type DiskConditions = z.infer<typeof diskConditionsSchema>;
export type ClockConditions = z.infer<typeof clockConditionsSchema>;
export type Conditions = z.infer<typeof conditionsSchema>;
