import { basename } from 'node:path';
import type { AlertChannel, AlertEvent } from '@qflow/core';
import { runProgram } from '../programs/run-program.ts';
import { type DeliveryOptions, deliver } from './attempts.ts';

export interface CommandAlertOptions extends DeliveryOptions {
  /** The program and its arguments; no shell reads them. */
  readonly command: readonly [string, ...string[]];
  readonly on: readonly AlertEvent[];
}

/** Runs a program for each alert, with the alert as JSON on its standard input. Its arguments may be secrets, and are not shown. */
export function commandAlert({ command, on, ...delivery }: CommandAlertOptions): AlertChannel {
  return {
    name: `command ${basename(command[0])}`,
    on,
    send: (alert) =>
      deliver(async (withinMs) => {
        await runProgram(command, { input: JSON.stringify(alert), withinMs, ignoresErrors: true });
      }, delivery),
  };
}
