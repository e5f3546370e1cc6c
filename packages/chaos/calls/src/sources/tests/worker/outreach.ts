import type { Message } from '@qflow/adapters';
import { closedConnections, socketsOf, socketTable } from '@qflow/host';
import { normalHost } from '@qflow/outside';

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

/** Those of PostgreSQL, MySQL, Redis, MongoDB, AMQP, Kafka, Elasticsearch, NATS and mail. */
export const PORTS_OF_SERVERS = [5432, 6432, 3306, 6379, 27017, 5671, 5672, 9092, 9093, 9094, 9200, 4222, 2525];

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
  readonly #closedBefore = closedConnections().then((all) => new Set(all.map((one) => JSON.stringify(one))));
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
    for (const { local, remote } of own) {
      if (listening.includes(local.port) || this.#isSeen(remote.port)) continue;
      this.#addUnseen(remote.host, remote.port, 'native code');
    }
    await this.scanClosed();
    this.#nextScanMs = beganMs + (performance.now() - beganMs) / SCAN_SHARE;
  }

  /** Finds short connections too. Any program may have made them, such as a browser, so only the ports of stores and brokers count. */
  async scanClosed(): Promise<void> {
    const before = await this.#closedBefore;
    for (const connection of await closedConnections()) {
      const server = [connection.remote, connection.local].find(({ port }) => PORTS_OF_SERVERS.includes(port));
      if (server === undefined || this.#isSeen(server.port) || before.has(JSON.stringify(connection))) continue;
      this.#addUnseen(server.host, server.port, 'probably native code');
    }
  }

  /** A socket shows the address of a host, while an adapter tells its name. */
  #isSeen(port: number): boolean {
    return [...this.dialled].some((address) => portOf(address) === port);
  }

  #addUnseen(host: string, port: number, client: string): void {
    const address = `${normalHost(host)}:${port}`;
    if (this.unseen.size < MOST_ADDRESSES && !this.unseen.has(address)) this.unseen.set(address, client);
  }
}
