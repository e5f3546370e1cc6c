import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { isLoopback } from '@qflow/host/child';
import { keepOf } from '@qflow/runner/results';
import type { Io } from '@qflow/runner/terminal';
import { exitCodes, WrongValue } from '@qflow/runner/terminal';
import type { Host, Setup } from '@qflow/serve';
import {
  describeEntry,
  describeSchedule,
  httpServer,
  inUrl,
  lockResults,
  openService,
  realHost,
  type Service,
  untilLastRunHasEnded,
} from '@qflow/serve';
import { accessOf, portOf, type ServeFlags } from '../serve/flags.ts';

/** The server mostly waits. Without these, V8 keeps the 35 MB that it took to read a thousand runs. */
const smallHeap = ['--optimize-for-size', '--semi-space-growth-factor=1', '--no-opt'];

/** Runs the schedules, the API and the page until a signal ends them. Resolves with the exit code. @throws WrongValue */
export async function serve(flags: ServeFlags, io: Io): Promise<number> {
  const [port, access, host] = [portOf(flags), accessOf(flags, io.environment), realHost(io)];
  const say = (line: string) => io.out(`${line}\n`);
  const setup = await setupOf(flags, host);
  for (const warning of setup.warnings) io.error(`${warning}\n`);
  if (flags.dryRun === true) {
    say(
      setup.schedules.map((one) => describeSchedule(one, Date.now())).join('\n\n') ||
        `${flags.config} has no schedules.`,
    );
    return exitCodes.done;
  }

  for (const flag of smallHeap) setFlagsFromString(flag);
  const results = resolve(io.workingDirectory, setup.out);
  const stop = new AbortController();
  const stopped = new Promise<void>((done) => stop.signal.addEventListener('abort', () => done()));
  using lease = await lockResults(results, () => stop.abort());
  await untilLastRunHasEnded(results, say);
  const service = await openService({
    config: flags.config,
    setup,
    host,
    results,
    isOwner: lease.isHeld,
    onEntry: (entry) => entry.event.startsWith('server-') || say(`${entry.at} ${describeEntry(entry)}`),
  });

  const server = httpServer(service, access);
  const stopListening = io.onSignal(() => stop.abort());
  try {
    const url = await listen(server, port, flags.host);
    say(`Serving ${setup.title ?? setup.target} at ${url}\nResults: ${results}`);
    if (io.environment.QFLOW_CHAOS_TOKEN === undefined)
      say(`Token: ${access.token}\nPage: ${url}/#token=${access.token}`);
    if (!isLoopback(inUrl(flags.host))) host.warn('the token travels in plain HTTP; put a proxy with TLS in front');
    if (service.queue.halted() !== null) say('Runs are halted until "qflow-chaos resume".');
    using _ticking = tickEachSecond(service);
    await stopped;
  } finally {
    await service.close();
    // Clients that wait for a run get their response first.
    await nextTurn();
    server.close().closeAllConnections();
    stopListening();
  }
  if (lease.isHeld()) return exitCodes.done;
  io.error(`qflow-chaos: the lock on ${results} is lost: it was deleted, or another server took it over\n`);
  return exitCodes.brokenTool;
}

/** Flags win over the file. */
async function setupOf({ config, out, keep }: ServeFlags, host: Host): Promise<Setup> {
  if (out === '') throw new WrongValue('--out needs the name of a directory');
  const kept = keep === undefined ? {} : { runs: keepOf(keep) };
  let setup: Setup | undefined;
  const { error } = await host.startJob({ kind: 'setup', config }, (message) => {
    setup ??= message.setup;
  }).ended;
  if (setup === undefined) throw new WrongValue(error);
  return { ...setup, out: out ?? setup.out, retention: { ...setup.retention, ...kept } };
}

async function listen(server: Server, port: number, host: string): Promise<string> {
  try {
    await once(server.listen(port, host), 'listening');
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    const why = code === 'EADDRINUSE' ? 'the port is in use' : code;
    throw new WrongValue(`cannot listen on ${inUrl(host)}:${port}: ${why}; change --port or --host`);
  }
  return `http://${inUrl(host)}:${(server.address() as AddressInfo).port}`;
}

/** One long timer would miss a suspend of the machine, or a step of its clock. */
function tickEachSecond(service: Service): Disposable {
  let timer = setTimeout(function tick() {
    service.tick();
    timer = setTimeout(tick, 1_005 - (Date.now() % 1_000));
  });
  return { [Symbol.dispose]: () => clearTimeout(timer) };
}
