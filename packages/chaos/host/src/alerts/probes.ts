import type { Probe } from '@qflow/core';
import { runProgram } from '../programs/run-program.ts';
import { timeLimit } from './time-limit.ts';

const withinMs = 4_000;

/** A number that a program of the user's writes to its standard output. No shell reads its arguments. */
export const commandProbe =
  (command: readonly [string, ...string[]]): Probe =>
  async () =>
    numberIn((await runProgram(command, { withinMs, ignoresErrors: true })).output);

/** A number that a web address answers with, as its whole body. @throws TypeError when the address is none */
export function webProbe(url: string): Probe {
  const address = new URL(url);
  return async () => {
    const response = await fetch(address, { signal: timeLimit(withinMs), redirect: 'error' }).catch(() => {
      // What the library says may quote the address, which may hold a token.
      throw new Error(`${address.host} cannot be reached`);
    });
    if (!response.ok) {
      await response.body?.cancel();
      throw new Error(`${address.host} answered ${response.status}`);
    }
    return numberIn(await response.text());
  };
}

function numberIn(text: string): number {
  const said = text.trim();
  const value = Number(said);
  // Number('') is 0, which nobody said.
  if (said === '' || !Number.isFinite(value)) {
    throw new Error(`it said "${said.slice(0, 40)}", which is no number`);
  }
  return value;
}
