import type { LastingHarm } from '@qflow/core';
import * as z from 'zod';

const share = z.number().min(0).max(1);

/** What a lying port does to the messages that its node sends, each to each peer on its own. */
export const liesSchema = z.strictObject({
  /** Share of them that it alters: their bytes, what is signed, or who is said to have signed it. */
  tamper: share,
  /** Share of them after which it says an old message again, to whomever. */
  replay: share,
  /** Share of them that it says up to `reorderByMs` later, so that others come before them. */
  reorder: share,
  reorderByMs: z.number().positive().max(10_000).default(20),
  /** Share of them that it keeps to itself, so that only some peers hear them. */
  withhold: share,
  /**
   * Share of the views in which it contradicts itself: of its proposals and votes there, a third of the peers hears the
   * one, a third the contrary, and a third both. All are signed well.
   */
  equivocate: share.default(0),
  /** Share of its proposals and votes with a bad share of the group's signature: none at all, or one of something else. */
  spoil: share.default(0),
  /** Share of them of which it changes any one part a little, or in which it puts a certificate that it signed alone. */
  garble: share.optional(),
  /**
   * Whether it treats all messages of one kind to one peer alike, so that asking it again never helps. It garbles none of its votes
   * and proposals then, which could be proved against it. Absent: it draws for each message.
   */
  isObstinate: z.boolean().optional(),
  /** Share of its messages beside which it forges a client's request, and an accusation. It proposes some of those requests. */
  impersonate: share.default(0),
  /**
   * Share of the steps of flows that it gives out to have come to something else, and that it hands in as if others had signed
   * it, too. Whoever has the same seed tells the same.
   */
  results: share.default(0),
  /**
   * Peers, by index, to whom it says nothing but that others sit now in all seats except theirs and its own, and where: at its own
   * address, where nobody answers as one of them.
   */
  misguides: z.array(z.int().min(0)).max(64).default([]),
  /** Whether it tells all peers another end of the first epoch, signed with the keys of all who sat there, once these are known to it. */
  rewrites: z.boolean().default(false),
  /** Decides every draw. */
  seed: z.int().min(0),
});

export type Lies = z.output<typeof liesSchema>;

/** How often a lying port has done what, since it was told to. */
export interface LiesTold {
  readonly tampered: number;
  readonly replayed: number;
  readonly reordered: number;
  readonly withheld: number;
  readonly contradicted: number;
  readonly spoiled: number;
  /** Absent where a target was written before there was this lie. */
  readonly garbled?: number;
  readonly impersonated: number;
  readonly falsified: number;
  readonly misguided: number;
  readonly rewritten: number;
}

/** An honest node whose port does not say what it is told to. */
export const lying = {
  name: 'byzantine.lie',
  command: 'an entry in the harm.json of the node, whose port then lies; undone by removing it',
  undone: 'make the ports of the nodes honest again',
  ends: 'byzantine.relent',
  by: 'node',
  level: z.strictObject({ lies: liesSchema }),
  example: { lies: liesSchema.parse({ tamper: 0.5, replay: 0, reorder: 0, withhold: 0, seed: 1 }) },
  left: (node) => `the port of ${node} lies`,
} as const satisfies LastingHarm<string, { readonly lies: Lies }>;
