import { respond } from '@qflow/host/child';

// The files of this folder run in a container. scripts/agents.mjs bundles them into the one module that is sent there.

/** An agent that hears nothing for this long removes its faults and exits: a lost laptop closes no connection. */
export const LEASE_MS = 8_000;

type Methods = Readonly<Record<string, (...input: never[]) => unknown>>;

const write = (message: object): void => void process.stdout.write(`${JSON.stringify(message)}\n`);
export const emit = (event: string, value: unknown): void => write({ event, value });

/** Serves one JSON request a line. An empty line is a heartbeat. `cleanUp` runs once, however the session ends. */
export async function serve(lines: AsyncIterable<string>, methods: Methods, cleanUp: () => Promise<unknown>) {
  let isEnding = false;
  async function end(reason: string): Promise<void> {
    if (isEnding) return;
    isEnding = true;
    console.error(reason);
    await cleanUp().catch((error: Error) => {
      console.error(error.message);
      process.exitCode = 1;
    });
    process.exit();
  }

  const lease = setTimeout(end, LEASE_MS, `it got no heartbeat for ${LEASE_MS / 1_000} s`);
  process.on('SIGTERM', () => end('it was stopped'));
  process.on('uncaughtException', (error) => end(error.message));
  for await (const line of lines) {
    lease.refresh();
    if (line === '') write({});
    else if (!isEnding) void respond(methods, JSON.parse(line)).then(write);
  }
  await end('its input was closed');
}
