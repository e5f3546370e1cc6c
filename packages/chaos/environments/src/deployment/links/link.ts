import type { Tap } from '@qflow/protocols';
import { CallLog } from '@qflow/protocols';
import { Direction } from './direction.ts';
import { type Address, type Gate, openGate } from './gate.ts';

export type { Address } from './gate.ts';

/** Who talks over a link: `dialler` connects, and is connected to `listener`. */
export interface LinkEnds {
  readonly dialler: string;
  readonly listener: string;
  /** The listener is a dependency of the dialler. */
  readonly carriesCalls?: true;
}

/** The proxy between two ends, with a way in for them, and one for probes that share its rules. */
export interface Link {
  readonly ends: LinkEnds;
  readonly address: Address;
  /** Probes dial here; they lead to where `setProbe` says. */
  readonly probeAddress: Address;
  readonly forward: Direction;
  readonly backward: Direction;
  readonly log: CallLog | undefined;
  /** Where new connections lead; null while the node is down. */
  setUpstream(upstream: Address | null): void;
  setProbe(upstream: Address | null): void;
  /** Opens a further way in, for a listener with several ports. Resolves with its address. */
  addGate(upstream: Address): Promise<Address>;
  readonly adopt: Gate['adopt'];
  isListening(): boolean;
  counters(): LinkTraffic;
  /** What rules hold back is looked at again. */
  reconsider(): void;
  /** Resets every connection and stops listening. */
  close(): Promise<void>;
}

export interface LinkTraffic {
  readonly connections: number;
  readonly forwardBytes: number;
  readonly backwardBytes: number;
}

/** @param listen default: a port that the system chooses */
export async function openLink(ends: LinkEnds, listen?: Address, calls?: Tap): Promise<Link> {
  const { dialler, listener } = ends;
  const forward = new Direction(dialler, listener);
  const backward = new Direction(listener, dialler);
  const directions = { forward, backward };
  const log = ends.carriesCalls && new CallLog();
  const tap = log && calls?.on({ from: dialler, to: listener });
  let upstream: Address | null = null;
  let probed: Address | null = null;
  const gates: Gate[] = [
    await openGate({ directions, log, tap, upstream: () => upstream, ...(listen === undefined ? {} : { listen }) }),
    await openGate({ directions, upstream: () => probed }),
  ];
  const [main, probe] = gates as [Gate, Gate];

  return {
    ends,
    address: main.address,
    probeAddress: probe.address,
    forward,
    backward,
    log,
    setUpstream(address) {
      upstream = address;
    },
    setProbe(address) {
      probed = address;
    },
    async addGate(address) {
      const gate = await openGate({ directions, log, tap, upstream: () => address, isRedirected: true });
      gates.push(gate);
      gate.reconsider();
      return gate.address;
    },
    adopt: main.adopt,
    isListening: main.isListening,
    counters: () => ({
      connections: main.connections(),
      forwardBytes: forward.bytes,
      backwardBytes: backward.bytes,
    }),
    reconsider() {
      for (const gate of gates) {
        gate.reconsider();
      }
      forward.reconsider();
      backward.reconsider();
    },
    async close() {
      await Promise.all(gates.map((gate) => gate.close()));
    },
  };
}
