import type { Message } from '@qflow/adapters';
import type { OpenPort, Sandbox } from '@qflow/core';
import { portOf } from './outreach.ts';

/** The ports that lead into and out of a sandbox during one command. Without a sandbox, each port stays as it is. */
export class PortForwards {
  readonly #sandbox: Sandbox | undefined;
  readonly #exits = new Map<number, Promise<OpenPort | undefined>>();
  #entrances: readonly OpenPort[] = [];

  constructor(sandbox: Sandbox | undefined) {
    this.#sandbox = sandbox;
  }

  /** Lets the command dial this port of the machine. */
  async openExit(port: number): Promise<void> {
    // The deployment may have such an exit already, as for a store that takes the place of a container.
    if (!this.#exits.has(port) && this.#sandbox)
      this.#exits.set(
        port,
        this.#sandbox.openExit(port).catch(() => undefined),
      );
    await this.#exits.get(port);
  }

  async onDial({ target, isOfContainers }: Message<'dial'>): Promise<void> {
    if (isOfContainers && target.startsWith('localhost:')) await this.openExit(portOf(target));
  }

  /** The same pause, with the ports at which this process reaches it. Those of the last one close. */
  async enter(pause: Message<'pause'>): Promise<Message<'pause'>> {
    const sandbox = this.#sandbox;
    if (sandbox === undefined) return pause;
    for (const entrance of this.#entrances) entrance.close();
    const ports = [pause.port, pause.resetPort, pause.secondPort].filter((port) => port !== undefined);
    this.#entrances = await Promise.all(ports.map((port) => sandbox.openEntrance(port)));
    const [first, reset, second] = this.#entrances;
    return { ...pause, port: first!.port, resetPort: reset!.port, secondPort: second?.port };
  }

  async close(): Promise<void> {
    for (const port of [...this.#entrances, ...(await Promise.all(this.#exits.values()))]) port?.close();
  }
}
