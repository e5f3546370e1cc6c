import { setFlagsFromString } from 'node:v8';

/**
 * V8 doubles its young generation when much survives there, on Node.js 24 by up to 64 MB at once. It ends the process where the
 * system refuses that, and no collection comes in between.
 */
export function holdYoungGeneration(isHeld: boolean): void {
  setFlagsFromString(`--semi-space-growth-factor=${isHeld ? 1 : 2}`);
}
