// Pauses a test before one of its requests, while the tool runs cases against the application. A test creates a card, and posts to
// `/spend`. gate.ts holds that request back, and a server opens for the tool, which sends `/spend` many times, in races and under
// faults. Node.js cannot fork, so each reset puts files and mocks back in this process. Then the test's own request goes on.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { putFilesBack } from '../guard/journal.ts';
import { monotonicMs } from '../hooks/originals.ts';
import { holdMocks } from '../mocks/registry.ts';
import { watchRecovery } from '../stores/connections.ts';
import { blockedMs, leave, runCases, tell } from '../tool/channel.ts';
import { endSharing, shareTransactions } from '../transactions/sharing.ts';
import { CaseServer } from './case-server.ts';
import { noteInMemory } from './memory.ts';
import { state, undoCase } from './state.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export async function pause(context: number): Promise<void> {
  const unblockedMs = () => monotonicMs() - blockedMs();
  const fromMs = unblockedMs();
  const recovery = watchRecovery();
  async function rewind() {
    await recovery();
    undoCase();
    putFilesBack();
  }
  // An earlier request may still write after its response.
  await recovery();
  if (!(await shareTransactions())) return void tell('decline', { cause: 'transaction' });
  const server = new CaseServer(context, () => rewind().then(holdMocks));
  await once(server.listen({ port: 0, host: '127.0.0.1', exclusive: true }), 'listening');
  const { port } = server.address() as AddressInfo;

  state.isPaused = true;
  noteInMemory('hasPaused');
  for (const signal of SIGNALS) process.prependListener(signal, leave);
  try {
    holdMocks();
    const casesFromMs = monotonicMs();
    await runCases({ port, resetPort: port, forks: false });
    state.overheadMs -= monotonicMs() - casesFromMs;
    server.close().closeAllConnections();
    await rewind();
    await endSharing();
  } finally {
    for (const signal of SIGNALS) process.off(signal, leave);
    state.isPaused = false;
    state.overheadMs += unblockedMs() - fromMs;
  }
}
