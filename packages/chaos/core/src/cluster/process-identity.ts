import * as z from 'zod';

/** A `ProcessIdentity` as undos have it, of whatever version. */
export const processIdentitySchema = z.strictObject({
  pid: z.int().positive(),
  startTime: z.string(),
  bootId: z.string(),
  reach: z.enum(['group', 'descendants']).exactOptional(),
  tag: z.string().exactOptional(),
});
