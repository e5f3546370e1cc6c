/** What a machine gives to the node on it, as plain data. Null: without limit. */
export interface MachineLimits {
  /** Virtual time that each step of the node takes: what it does to the world has its effect that much later. */
  readonly stepMs: number;
  /** Bytes of messages that may wait while the node is busy or paused; what comes beyond them is dropped. */
  readonly inboxBytes: number | null;
  /** Open logs and live links together. One log more is refused with `EMFILE`, one link more is not made. */
  readonly descriptors: number | null;
  readonly connections: number | null;
  /** Steps of flows that run at one time. */
  readonly workers: number;
  /** Memory of all steps of flows that run at one time; those that would need more wait. */
  readonly stepMemoryBytes: number | null;
  /** Instructions of the sandbox that a worker carries out in a virtual millisecond. */
  readonly fuelPerMs: number;
}

/** A machine that nothing is short on. The rate of the sandbox comes from packages/qflow/sandbox/bench. */
export const idleMachine: MachineLimits = {
  stepMs: 0,
  inboxBytes: null,
  descriptors: null,
  connections: null,
  workers: 4,
  stepMemoryBytes: null,
  fuelPerMs: 3_000_000,
};

/** @throws RangeError that names the limit */
export function checkLimits(limits: MachineLimits): MachineLimits {
  for (const [name, value] of Object.entries(limits)) {
    const isNumber = typeof value === 'number' && value >= 0 && Number.isFinite(value);
    const mayBeNull = name !== 'stepMs' && name !== 'workers' && name !== 'fuelPerMs';
    if (!isNumber && !(mayBeNull && value === null)) {
      throw new RangeError(`A machine's ${name} has to be 0 or more, not ${value}.`);
    }
  }
  if (limits.fuelPerMs === 0) {
    throw new RangeError('A machine that carries out no instruction never ends a step. Give fuelPerMs above 0.');
  }
  return limits;
}
