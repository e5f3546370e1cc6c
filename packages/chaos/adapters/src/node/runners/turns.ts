// The runners of one command share its stores, so they run in turn, also where a monorepo starts them side by side.
import { followTool } from '../tool/channel.ts';
import { claim, isClaimed } from '../tool/claims.ts';
import { TURN_VARIABLE } from '../tool/variables.ts';

const POLL_MS = 20;

/** Blocks until all earlier processes of this queue have ended. */
export function waitInQueue(queue: string): void {
  followTool();
  const never = new Int32Array(new SharedArrayBuffer(4));
  for (let turn = 0; !claim(`turn-${queue}-${turn}`); turn++) {
    while (isClaimed(`turn-${queue}-${turn}`)) Atomics.wait(never, 0, 0, POLL_MS);
  }
}

/** A runner that a test starts shares the turn of that test, which waits for it. */
export function takeTurn(): void {
  if (!process.env[TURN_VARIABLE]) waitInQueue('runners');
  process.env[TURN_VARIABLE] = '1';
}
