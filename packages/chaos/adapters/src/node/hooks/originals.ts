// Taken before the tests can mock them, and before the adapter's own hooks.
import fs from 'node:fs';

export const files: typeof fs = { ...fs };
export const { setTimeout, clearTimeout, setImmediate } = globalThis;
export const { nextTick } = process;
export const kill = process.kill.bind(process);
export const exit: (code: number) => never = Reflect.get(process, 'reallyExit').bind(process);

const { bigint: nanoseconds } = process.hrtime;

export const monotonicMs = (): number => Number(nanoseconds()) / 1e6;
export const sleep = (delayMs: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, delayMs));
