import { Server } from 'node:net';
import { parentPort } from 'node:worker_threads';

/** The messages of a channel. All are JSON. */
export interface Request {
  readonly id: number;
  readonly method: string;
  readonly input: readonly unknown[];
}

export interface Response {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: string;
}

type Methods<Served> = { readonly [Name in keyof Served]: (...input: never[]) => unknown };

/** Calls the method at once, so that requests take effect in their order. Never rejects. */
export async function respond<Served extends Methods<Served>>(
  methods: Served,
  { id, method, input }: Request,
): Promise<Response> {
  try {
    return { id, value: await methods[method as keyof Served](...(input as never[])) };
  } catch (error) {
    return { id, error: (error as Error).message };
  }
}

interface ServeOptions {
  /** Ends this process once its parent has closed the channel, or has died. */
  exit?(): void;
  /** Hears of a method that failed, before the parent does. */
  onError?(message: string): void;
}

/** Serves the parent's `channelTo`, in a thread or over IPC. There, a listening server that a method returns moves to the parent. */
export function serve<Served extends Methods<Served>>(
  methods: Served,
  { exit = () => process.exit(0), onError }: ServeOptions = {},
): void {
  (parentPort ?? process).on('message', async (request: Request, handle?: unknown) => {
    const input = handle === undefined ? request.input : [...request.input, handle];
    const response = await respond(methods, { ...request, input });
    if (response.error !== undefined) onError?.(response.error);
    const { id, value } = response;
    if (parentPort !== null) parentPort.postMessage(response);
    else if (value instanceof Server) process.send?.({ id }, value, () => value.close());
    else if (process.connected) process.send?.(response, () => undefined);
  });
  if (parentPort !== null) return;
  process.on('disconnect', exit);
  // The parent may have gone while this program was loading.
  if (!process.connected) exit();
}
