import type { ProcessIdentity } from '@qflow/core';
import {
  membersOf,
  resume,
  scanProcesses,
  signal,
  signalKnown,
  signalSoon,
  stateOf,
  untilReaped,
  untilState,
} from '@qflow/host';
import type { Instance } from '../runtime.ts';
import { stopTree } from './stop.ts';

const withinMs = 10_000;

/** A process of this machine with its descendants, whoever started it. */
export function processInstance(identity: ProcessIdentity): Instance {
  let isEndRequested = false;
  let ended: Parameters<typeof untilReaped>[0] = [identity];
  return {
    identity,
    state: () => stateOf(identity),
    isEndRequested: () => isEndRequested,
    released: () => untilReaped(ended),

    async signal(name) {
      // A scan for descendants takes milliseconds. The other victims of the same fault get their turn to stop before it.
      if (name === 'SIGKILL' || name === 'SIGSTOP') await Promise.resolve(signalKnown(identity, 'SIGSTOP'));
      const ends = name === 'SIGKILL' || name === 'SIGTERM';
      const scanning = ends && scanProcesses();
      if (scanning) await scanning;
      if (ends) ended = [...ended, ...membersOf(identity)];
      const isSent = await signalSoon(identity, name);
      isEndRequested ||= isSent && ends;
      return isSent;
    },

    stop(request) {
      isEndRequested = true;
      ended = [...ended, ...membersOf(identity)];
      return stopTree(identity, request);
    },

    isIdle: () => membersOf(identity).every(({ letter }) => letter === 'S' || letter === 'I'),

    async until(state) {
      await (state === 'running' ? resume(identity, withinMs) : untilState(identity, [state], withinMs));
    },

    turns: () => ({
      stop: () => signal(identity, 'SIGSTOP'),
      goOn: () => signalKnown(identity, 'SIGCONT'),
      after(delayMs, action) {
        const timer = setTimeout(action, delayMs);
        return { cancel: () => clearTimeout(timer) };
      },
      async resume() {
        // A stop may still be pending, so that no process looks stopped yet.
        signal(identity, 'SIGCONT');
        await resume(identity, withinMs);
      },
    }),
  };
}
