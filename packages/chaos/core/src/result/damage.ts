import * as z from 'zod';

/** One kind of harm at one endpoint. Baseline files hold these words, so none may change, and none is a value of a row. */
export const damageSchema = z.strictObject({
  /** Or a written operation. Absent where all share it, as with a failed start. */
  endpoint: z.string().optional(),
  /** After an `acknowledged fault` the client has got a success. */
  trigger: z.enum(['race', 'fault', 'acknowledged fault', 'retry']),
  /** Such as `duplicate row`, `wrong column`, `extra success` or `crash`. */
  kind: z.string(),
  service: z.string().optional(),
  /** Or the shape of a key, or of a call to another service. */
  table: z.string().optional(),
  columns: z.array(z.string()).optional(),
  /** The masked name of the state in which a job has stayed. */
  state: z.string().optional(),
  /** It comes beside the damage that decides, as a row of a log does. So it makes no finding new. */
  incidental: z.literal(true).optional(),
  /** It has been shown to do little harm, as by a retry. So it excuses no failure. */
  warning: z.literal(true).optional(),
});

export type Damage = z.infer<typeof damageSchema>;

/** The requests of a case of recorded traffic. A path is named by its id. */
export const pairingSchema = z.strictObject({
  endpoint: z.string(),
  path: z.string(),
  partner: z.string().optional(),
  /** Absent for a read, a timer and a refused request. */
  partnerPath: z.string().optional(),
});

export type Pairing = z.infer<typeof pairingSchema>;
