import * as z from 'zod';

const heights = { from: z.int(), to: z.int() };

/** The blocks that the nodes have finalised, by height. */
export const chainSchema = z.object({
  nodes: z.array(
    z.object({
      node: z.string(),
      /** A fault has made it Byzantine for good. Its blocks from then on are missing. */
      isByzantine: z.boolean(),
      /** Branch 0 is the chain before any fork. `digest` is that of the first block. */
      spans: z.array(z.object({ ...heights, branch: z.int(), digest: z.string() })),
    }),
  ),
  /** Each fault, from the greatest height at its injection to the greatest at its removal. */
  faults: z.array(z.object({ ...heights, description: z.string() })),
  /** The blocks with evidence of misbehaviour. */
  evidence: z.array(z.object({ height: z.int(), accused: z.string() })),
});

export type Chain = z.infer<typeof chainSchema>;
