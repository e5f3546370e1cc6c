import { resolve } from 'node:path';
import { commandFault, type Fault, MAX_COMMAND_TIMEOUT_MS, type NodeSelection, whyNotFillable } from '@qflow/core';
import { wordsOf } from '@qflow/systems';
import * as z from 'zod';
import { duration, millisecondsOf } from './duration.ts';

const scalar = z.union(
  [z.string(), z.number(), z.boolean()],
  "must be text; a lone placeholder needs quotes, as in '{pid}'",
);
type Command = string | readonly z.infer<typeof scalar>[];

const wordsIn = (command: Command): readonly string[] =>
  typeof command === 'string' ? wordsOf(command) : command.map(String);

function whyNoCommand(command: Command): string | null {
  try {
    const words = wordsIn(command);
    return words[0] ? whyNotFillable(words.join(' ')) : 'must name a program';
  } catch (thrown) {
    return (thrown as Error).message;
  }
}

const refusing =
  <Value>(why: (value: Value) => string | null) =>
  (value: Value, context: z.RefinementCtx): void => {
    const message = why(value);
    if (message !== null) context.addIssue({ code: 'custom', message });
  };

const command = (purpose: string) =>
  z
    .union([z.string(), z.array(scalar)], {
      error: ({ input }) => (Array.isArray(input) ? undefined : `must be a command that ${purpose}`),
    })
    .superRefine(refusing(whyNoCommand))
    .describe(`A command that ${purpose}. No shell reads it.`);

const faultSchema = z.strictObject({
  inject: command('injects the fault, and returns or keeps running'),
  verify: command('exits with 0 while the fault is in effect, and with 1 otherwise'),
  undo: command('removes the fault, or SIGTERM if stopping "inject" is enough'),
  timeout: duration
    .refine(
      (time) => !(millisecondsOf(time) > MAX_COMMAND_TIMEOUT_MS),
      `must be at most ${MAX_COMMAND_TIMEOUT_MS / 1_000}s`,
    )
    .optional()
    .describe('For the fault to take effect, for "undo" to return, and for the effect to end. Default: 10s.'),
  env: z
    .record(z.string().min(1), scalar)
    .optional()
    .describe('Variables of the commands. They inherit only PATH, HOME, TMPDIR and LANG.'),
  keepBraces: z.array(z.string()).optional(),
  safe: z.boolean().optional().describe('The commands cannot destroy stored data, so they may run in production.'),
  directory: z.string().min(1).optional().describe('Where the commands run. Default: the folder of this file.'),
});

const checkedFaultSchema = faultSchema.superRefine(({ env = {}, keepBraces }, context) => {
  for (const [name, value] of Object.entries(env)) {
    const message = keepBraces?.includes(name) ? null : whyNotFillable(String(value));
    if (message !== null) context.addIssue({ code: 'custom', path: ['env', name], message });
  }
});

/** The `faults:` of a configuration file. */
export const faultsSchema = z
  .record(z.string().regex(/^[a-z][a-z0-9-]*$/), checkedFaultSchema, {
    error: ({ code }) => (code === 'invalid_key' ? 'must be a name in lower case, such as hot-cpu' : undefined),
  })
  .describe('Faults made of commands, by name.');

export type WrittenFault = z.input<typeof faultSchema>;

/** @param base the folder of the file */
export function faultFactory(name: string, written: WrittenFault, base: string) {
  const { inject, verify, undo, timeout, env = {}, keepBraces = [], directory = '.', safe = false } = written;
  return ({ kind, nodes, ...others }: { readonly kind: string; readonly nodes: NodeSelection }): Fault => {
    if (Object.keys(others).length > 0) throw new Error('it takes no options');
    return commandFault({
      name,
      nodes,
      safe,
      keepBraces,
      inject: wordsIn(inject),
      verify: wordsIn(verify),
      undo: undo === 'SIGTERM' ? undo : wordsIn(undo),
      directory: resolve(base, directory),
      environment: Object.fromEntries(Object.entries(env).map(([key, value]) => [key, String(value)])),
      ...(timeout === undefined ? {} : { timeoutMs: millisecondsOf(timeout) }),
    });
  };
}
