import * as z from 'zod';

/** A process that no other can be mistaken for: pids are used again, start times within one boot are not. */
export const processIdentitySchema = z.strictObject({
  pid: z.int().positive(),
  /** Start time as the kernel counts it (field 22 of /proc/PID/stat); a counter in simulation. */
  startTime: z.string(),
  bootId: z.string(),
  /**
   * The processes that are signalled with it: its descendants, and with `group` also the process group that it leads, as a node
   * that the run started does. Absent: none.
   */
  reach: z.enum(['group', 'descendants']).exactOptional(),
  /** A number that its descendants inherit. It finds daemons, which have left their parent. */
  tag: z.string().exactOptional(),
});

export type ProcessIdentity = Readonly<z.infer<typeof processIdentitySchema>>;
