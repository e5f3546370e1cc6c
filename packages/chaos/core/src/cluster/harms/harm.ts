import type { z } from 'zod';

/**
 * One way to harm a cluster. Its name is the capability that a fault needs for it, and its fault event in the history. Whatever
 * deals with harm goes through the table of all of them, and knows none by name.
 */
export interface Harm<Name extends string = string> {
  readonly name: Name;
  /** What is done, as a person would type it; null where each environment has a way of its own. */
  readonly command: string | null;
  /** How it is undone, in words; null where what comes with it in a fault undoes it. */
  readonly undone: string | null;
  /** The program that a machine has to have for it, where not every one has it. A simulated world has none. */
  readonly program?: string;
  /** Done or counted by the system of a machine: a simulated world has none. */
  readonly isOfMachine?: true;
  /** That it is there still, in words, on a node, a rule of links or anything else. Absent for what is done once. */
  left?(on: string): string;
}

/** Harm that is put on a node, and lasts until somebody lifts it or the process of the node has ended. */
export interface LastingHarm<Name extends string = string, Level = unknown> extends Harm<Name> {
  /** Who does it: the node to itself, since that is written down for it, or the environment. */
  readonly by: 'node' | 'environment';
  /** How hard it is. */
  readonly level: z.ZodType<Level>;
  /** For whoever tries it out. */
  readonly example: Level;
  /** Whether the node may stand still by it, so that its process has to be resumed, too. */
  readonly stops?: boolean;
  /** Whether a node that is gone can be harmed so, from the first moment of its next life on. */
  readonly startsWithLife?: boolean;
  /** Name of the fault event that ends it. */
  readonly ends: string;
  left(on: string): string;
}
