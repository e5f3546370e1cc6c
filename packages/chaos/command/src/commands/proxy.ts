import { resolve } from 'node:path';
import type { ProxyServer } from '@qflow/environments/toxiproxy';
import { readText } from '@qflow/host';
import type { Io } from '@qflow/runner/terminal';
import { WrongValue } from '@qflow/runner/terminal';

export interface ProxyFlags {
  readonly port?: string;
  readonly host?: string;
  readonly config?: string;
  readonly seed?: string;
  readonly proxyMetrics?: true;
  readonly runtimeMetrics?: true;
}

/**
 * Runs the proxies alone, steered by Toxiproxy's HTTP API, until a signal ends them. Resolves with the exit code.
 * @throws WrongValue
 */
export async function proxy(flags: ProxyFlags, io: Io): Promise<number> {
  const server = await serverOf(flags, io);
  let ended = (): void => undefined;
  const over = new Promise<void>((resolveOver) => {
    ended = resolveOver;
  });
  const forget = io.onSignal(ended);
  const { host, port } = server.address;
  const named = host.includes(':') ? `[${host}]` : host;
  io.out(`Speaks Toxiproxy's API at http://${named}:${port}; Ctrl-C ends it and its proxies.\n`);
  await over;
  await server.close();
  forget();
  return 0;
}

/** Loads nothing of the framework: test suites wait for it. */
async function serverOf(
  { host, config, proxyMetrics, runtimeMetrics, ...flags }: ProxyFlags,
  io: Io,
): Promise<ProxyServer> {
  const port = wholeNumber('--port', flags.port ?? '8474', 65_535);
  // Toxiproxy's own default are nanoseconds since 1970.
  const seed = wholeNumber('--seed', flags.seed ?? '1', 2 ** 63);
  const proxies = config === undefined ? undefined : jsonIn(resolve(io.workingDirectory, config));
  const { ApiError, openProxyServer } = await import('@qflow/environments/toxiproxy');
  try {
    return await openProxyServer({
      port,
      seed,
      ...(host === undefined ? {} : { host }),
      ...(proxies === undefined ? {} : { proxies }),
      metrics: { proxies: proxyMetrics, runtime: runtimeMetrics },
    });
  } catch (error) {
    if (error instanceof ApiError) throw new WrongValue(`--config ${config}: ${error.message}`);
    const why = refusals[(error as NodeJS.ErrnoException).code ?? ''];
    if (why === undefined) throw error;
    throw new WrongValue(why(port, host));
  }
}

const another = 'give another one with --port, or 0 for any that is free';
const noAddress = (_: number, host?: string): string => `--host ${host} is no address of this machine`;
const refusals: Readonly<Record<string, (port: number, host?: string) => string>> = {
  EADDRINUSE: (port) => `port ${port} is taken; ${another}`,
  EACCES: (port) => `port ${port} needs a privilege; ${another}`,
  EADDRNOTAVAIL: noAddress,
  ENOTFOUND: noAddress,
  EAI_AGAIN: noAddress,
};

function jsonIn(file: string): unknown {
  try {
    return JSON.parse(readText(file, '.'));
  } catch (error) {
    throw new WrongValue(`--config ${file} cannot be read: ${(error as Error).message}`);
  }
}

function wholeNumber(flag: string, text: string, most: number): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value > most) {
    throw new WrongValue(`${flag} takes a whole number up to ${most}, not "${text}"`);
  }
  return value;
}
