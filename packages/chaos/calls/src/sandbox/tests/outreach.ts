import { socketsOf, socketTable } from '@qflow/host';
import { normalHost } from '@qflow/outside';
import type { Message } from './control.ts';

const MOST_ADDRESSES = 256;
/** The share of the time that scans for sockets may take. */
const SCAN_SHARE = 0.02;
const USUAL_PORTS: Readonly<Record<string, number>> = {
  http: 80,
  https: 443,
  ssh: 22,
  amqp: 5672,
  postgres: 5432,
  postgresql: 5432,
  mysql: 3306,
  redis: 6379,
  mongodb: 27017,
};

export const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1));

/** An adapter knows the port that a container has published, and the tests may dial it at any address of the engine's host. */
export const isAmongContainers = (target: string, ofContainers: ReadonlySet<string>): boolean =>
  ofContainers.has(target) || ofContainers.has(`localhost:${portOf(target)}`);

/** All that the plain run of the tests has dialled. Each address is `host:port`, or the path of a socket. */
export class Outreach {
  /** An adapter has seen these connections, so it can refuse them. */
  readonly dialled = new Set<string>();
  /** The engine and the containers of Testcontainers. */
  readonly ofContainers = new Set<string>();
  /** The addresses that no adapter has seen, each with the name of its client. Those of the run itself are among them. */
  readonly unseen = new Map<string, string>();
  #nextScanMs = 0;

  onDial({ target, isOfContainers }: Message<'dial'>): void {
    const all = isOfContainers ? this.ofContainers : this.dialled;
    if (all.size < MOST_ADDRESSES) all.add(target);
  }

  onProgram({ name, urls }: Message<'program'>): void {
    for (const { protocol, hostname, port } of urls.filter((url) => URL.canParse(url)).map((url) => new URL(url))) {
      const number = Number(port) || USUAL_PORTS[protocol.slice(0, -1)];
      if (number !== undefined && hostname !== '') this.#addUnseen(hostname, number, name);
    }
  }

  /** Finds the connections that native code in this process keeps open. Only Linux shows them. */
  async scan(pid: number): Promise<void> {
    const beganMs = performance.now();
    if (beganMs < this.#nextScanMs) return;
    const files = new Set(socketsOf(pid));
    const own = (await socketTable('tcp')).filter(({ file }) => files.has(file));
    const listening = own.flatMap(({ local, isListening }) => (isListening ? local.port : []));
    // A socket shows the address of a host, while an adapter tells its name.
    const seen = [...this.dialled].map(portOf);
    for (const { local, remote } of own) {
      if (listening.includes(local.port) || seen.includes(remote.port)) continue;
      this.#addUnseen(remote.host, remote.port, 'native code');
    }
    this.#nextScanMs = beganMs + (performance.now() - beganMs) / SCAN_SHARE;
  }

  #addUnseen(host: string, port: number, client: string): void {
    if (this.unseen.size < MOST_ADDRESSES) this.unseen.set(`${normalHost(host)}:${port}`, client);
  }
}
