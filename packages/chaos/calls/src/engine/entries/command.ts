import { digestOf } from '../../cases/case-id.ts';
import { titleOfCommand } from '../../instruments/harness/commands.ts';
import type { Entry, Origin, Reply } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';

/** As a shell reports SIGKILL. */
const KILLED = 137;

/** @property error with the end of its output */
export type CommandReply = Reply & { readonly error: string | undefined };

/** A command has one path, whichever state gives it work. */
export const pathIdOf = (command: string): string => digestOf(titleOfCommand(command));

export function commandEntry({ commands }: Instruments, command: string, origin: Origin): Entry {
  const name = titleOfCommand(command);
  const entry: Entry = {
    kind: 'command',
    name,
    origin,
    path: { title: name, id: pathIdOf(command) },
    effect: 'write',
    async invoke(): Promise<CommandReply> {
      const { exitCode, error, timeoutMs } = await commands.run(command);
      const end = exitCode === null ? 'killed' : `exit code ${exitCode}`;
      return {
        entry,
        error,
        outcome: exitCode === 0 ? 'accepted' : 'unknown',
        code: exitCode ?? KILLED,
        // No exit code tells a taken lock from an error, and the next run follows either.
        meaning: timeoutMs ? 'timeout' : exitCode === 0 ? 'ok' : 'busy',
        body: null,
        request: name,
        response: timeoutMs ? `it did not end within ${Math.round(timeoutMs / 1_000)} s` : end,
      };
    },
  };
  return entry;
}
