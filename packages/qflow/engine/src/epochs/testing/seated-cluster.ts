import type { Crypto, Network, NetworkListener, NodeIndex, Ports, Verifier } from '@qflow/ports';
import { idealCrypto, type WorldSettings } from '@qflow/simulation';
import { defaultLimits, type EngineConfiguration } from '../../configuration.ts';
import { withVoters } from '../../consensus/testing/voter-keys.ts';
import { initializeLog } from '../../consensus/vote-log.ts';
import type { Answer } from '../../ledger/answer.ts';
import type { Operation, Request } from '../../ledger/request.ts';
import { approve } from '../../seats/approval.ts';
import type { Change, Seat, Seats } from '../../seats/seat.ts';
import { TracedCluster } from '../../testing/traced-cluster.ts';
import type { Checkpoint } from '../checkpoint.ts';
import { claimedEnd } from '../claimed-end.ts';
import type { Closing } from '../closing.ts';
import { closingsMessage } from '../frame.ts';
import { createMember, type Member } from '../member.ts';
import { readClosings, writeClosings } from '../messages.ts';
import type { Seating } from '../seating.ts';

const place = { cluster: 'seated', epoch: 3 };
const validators = 4;

/** Four seats, and more machines than seats: whoever has no seat yet runs too, and waits for one. */
export class SeatedCluster extends TracedCluster {
  readonly nodes: Member[] = [];
  /** What each machine was told to keep beside its disk. */
  readonly checkpoints = new Map<number, Checkpoint>();
  /** Of each machine. */
  readonly #seatOf: readonly NodeIndex[];
  readonly #keys = new Map<string, ReturnType<typeof idealCrypto>>();
  readonly #settings: Partial<EngineConfiguration>;
  #sequence = 0;

  /** @param newcomers which seat each machine beyond the first four is to take */
  constructor(
    world: Omit<WorldSettings, 'nodes'>,
    newcomers: readonly NodeIndex[],
    settings: Partial<EngineConfiguration> = {},
  ) {
    super({ ...world, nodes: validators + newcomers.length });
    this.#seatOf = [...Array.from({ length: validators }, (_, seat) => seat), ...newcomers];
    this.#settings = settings;
    this.#seatOf.forEach((_, machine) => {
      const ports = this.world.node(machine);
      initializeLog(ports.storage, this.#configurationOf(machine), ports.crypto);
      this.nodes.push(this.#begin(machine, ports));
    });
    this.wait(200);
  }

  override crash(machine: number): void {
    this.world.crash(machine);
  }

  restart(machine: number, checkpoint?: Checkpoint): void {
    this.nodes[machine] = this.#begin(machine, this.world.restart(machine), checkpoint);
  }

  /** Checks what those signed who sat first. */
  get firstVerifier(): Verifier {
    return this.#keysOf(this.#machinesIn(place.epoch)).verifier;
  }

  /** As it is known at this machine. */
  closings(machine: number): readonly Closing[] {
    return readClosings(this.nodes[machine]!.closings(place.epoch)) ?? [];
  }

  /** Another end of the first epoch, with a stranger in seat 0, signed by all the keys of those who sat there. */
  forged(): Closing {
    const keys = this.#keysOf(this.#machinesIn(place.epoch));
    return claimedEnd(this.world.verifier.hash, place, [seatOf(9), null, null, null], (statement) => {
      const shares = [0, 1, 2].map((seat) => keys.of(seat).sign('quorum', statement));
      const combined = keys.of(0).combine('quorum', statement, shares);
      return 'proof' in combined ? combined.proof : new Uint8Array();
    });
  }

  /** Has a machine say this to another one, as if it were the end of an epoch. */
  tell(from: number, to: number, closing: Closing): void {
    this.world.node(from).network.send(to, closingsMessage(writeClosings([closing])));
  }

  request(operation: Operation, client = 'tester'): Request {
    this.#sequence += 1;
    return { client, sequence: this.#sequence, expiresAfterView: 5_000, operation };
  }

  /** What the machine answers within some virtual seconds. */
  ask(machine: number, operation: Operation, withinMs = 3_000): Answer | undefined {
    let heard: Answer | undefined;
    this.nodes[machine]?.submit(this.request(operation), (answer) => {
      heard = answer;
    });
    this.wait(withinMs, () => heard !== undefined);
    return heard;
  }

  /** Has three of those who sit approve the newcomer of this machine. */
  admit(machine: number, sitting: readonly number[] = [0, 1, 2]): void {
    const change: Change = { kind: 'seat', seat: this.#seatOf[machine] as number, newcomer: seatOf(machine) };
    for (const approving of sitting) {
      const { epoch } = this.nodes[approving]!.status();
      const crypto = this.#cryptoOf(this.#machinesIn(epoch), approving);
      const approval = { kind: 'approve', ...approve(crypto, { ...place, epoch }, change) } as const;
      this.nodes[approving]?.submit(this.request(approval, `seat-${approving}`), () => undefined);
    }
    this.#epochs.push(this.#epochs.at(-1)!.map((one, seat) => (seat === change.seat ? machine : one)));
  }

  /** Machines by seat, an epoch after another. */
  readonly #epochs: (readonly number[])[] = [Array.from({ length: validators }, (_, seat) => seat)];
  readonly #machinesIn = (epoch: number): readonly number[] => this.#epochs[epoch - place.epoch]!;

  #begin(machine: number, ports: Ports, checkpoint?: Checkpoint): Member {
    const network = new SeatedNetwork(ports.network, this.#machinesIn(place.epoch));
    const seating: Seating = {
      flawOf: (seats) => (new Set(machinesOf(seats)).size === validators ? null : 'one machine in two seats'),
      watch: (seats) => {
        const crypto = this.#cryptoOf(machinesOf(seats), machine);
        return { ...crypto, sign: () => ({ index: this.#seatOf[machine] as number, signature: new Uint8Array() }) };
      },
      signersOf: () => [],
      includes: (seats) => machinesOf(seats).includes(machine),
      sit: (seats) => {
        const machines = machinesOf(seats);
        if (!machines.includes(machine)) {
          return null;
        }
        network.sit(machines);
        return this.#cryptoOf(machines, machine);
      },
    };
    const crypto = this.#cryptoOf(this.#machinesIn(place.epoch), machine);
    return createMember({ ...ports, network, crypto }, this.#configurationOf(machine), {
      seating,
      checkpoint,
      onBegun: (begun) => this.checkpoints.set(machine, begun),
    });
  }

  #cryptoOf(machines: readonly number[], machine: number): Crypto {
    return withVoters(this.#keysOf(machines).of(this.#seatOf[machine] as number));
  }

  /** Whoever sits together has keys that no others have. */
  #keysOf(machines: readonly number[]): ReturnType<typeof idealCrypto> {
    const name = machines.join();
    const keys = this.#keys.get(name) ?? idealCrypto(this.world.random.stream(`keys ${name}`), validators);
    this.#keys.set(name, keys);
    return keys;
  }

  #configurationOf(machine: number): EngineConfiguration {
    const timing = { viewTimeoutMs: 100, greatestViewTimeoutMs: 800, blockIntervalMs: 5, resendMs: 50 };
    const self = this.#seatOf[machine] as number;
    return { ...place, validators, self, timing, limits: defaultLimits, ...this.#settings };
  }
}

const seatOf = (machine: number): Seat => ({
  vote: new Uint8Array(32).fill(machine),
  seal: new Uint8Array(48).fill(machine),
  possession: new Uint8Array(96).fill(machine),
  addresses: [],
  peerId: `machine-${machine}`,
});
const machinesOf = (seats: Seats): readonly number[] => seats.map((one, seat) => one?.vote[0] ?? seat);

/** Links between those who sit, by their seats. */
class SeatedNetwork implements Network {
  readonly #network: Network;
  #machines: readonly number[];
  #listener: NetworkListener | null = null;

  constructor(network: Network, machines: readonly number[]) {
    this.#network = network;
    this.#machines = machines;
  }

  sit(machines: readonly number[]): void {
    const before = this.#machines;
    this.#machines = machines;
    const links = this.#network.connected();
    machines.forEach((machine, seat) => {
      const earlier = before[seat] as number;
      if (machine !== earlier) {
        if (links.includes(earlier)) {
          this.#listener?.onDisconnected(seat);
        }
        if (links.includes(machine)) {
          this.#listener?.onConnected(seat);
        }
      }
    });
  }

  send: Network['send'] = (to, message, traffic) => this.#network.send(this.#machines[to] as number, message, traffic);
  waiting: Network['waiting'] = (to) => this.#network.waiting(this.#machines[to] as number);
  connected = (): readonly NodeIndex[] =>
    this.#network
      .connected()
      .map((machine) => this.#machines.indexOf(machine))
      .filter((seat) => seat >= 0);
  close = (): void => this.#network.close();

  listen(listener: NetworkListener): void {
    this.#listener = listener;
    const seated = (tell: (seat: NodeIndex) => void) => (machine: number) => {
      const seat = this.#machines.indexOf(machine);
      if (seat >= 0) {
        tell(seat);
      }
    };
    this.#network.listen({
      onMessage: (machine, message) => seated((seat) => listener.onMessage(seat, message))(machine),
      onConnected: seated((seat) => listener.onConnected(seat)),
      onDisconnected: seated((seat) => listener.onDisconnected(seat)),
    });
  }
}
