// This folder routes, passes or refuses each connection, in tests and in servers. With a rule for `api.stripe.com` under `outside`, a
// connection to that host goes to the run's gateway on loopback, and one to an unnamed host gets ECONNREFUSED.
import { syncBuiltinESMExports } from 'node:module';
import { isMainThread } from 'node:worker_threads';
import { followChildren, followThreads } from '../guard/children.ts';
import { isUnderTests, mayRefuse, settings, sharesFiles } from '../tool/settings.ts';
import { guardConnections } from './connections.ts';
import { logPid } from './egress-log.ts';
import { watchInterfaces } from './hosts.ts';
import { guardLookups } from './lookups.ts';
import { guardOpenConnections } from './open-connections.ts';
import { watchListeners } from './own-ports.ts';
import { trustRun } from './trust.ts';
import { guardUdp } from './udp.ts';

/** @public main.ts requires it */
export function guardNetwork(isLauncher: boolean): void {
  const { egress } = settings;
  // npm's search for updates is no call of the application, and deserves no warning.
  if (mayRefuse || !isLauncher) {
    guardConnections();
    if (isUnderTests || egress?.passFile) guardOpenConnections();
    guardUdp();
    watchListeners();
    watchInterfaces();
    if (egress) guardLookups();
    if (egress?.trustFile) trustRun(egress.trustFile);
    if (mayRefuse || isUnderTests) followChildren();
    if (mayRefuse || sharesFiles) followThreads();
    syncBuiltinESMExports();
  }
  // This line comes last, since the tool takes it as proof of the guard.
  if (egress && isMainThread) logPid();
}
