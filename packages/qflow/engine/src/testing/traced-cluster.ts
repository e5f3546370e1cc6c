import { createWorld, type Traced, type UnsyncedFate, type World, type WorldSettings } from '@qflow/simulation';

/** A simulated world with all that its nodes trace. Each kind of cluster in the tests starts its own nodes in it. */
export class TracedCluster {
  readonly world: World;
  readonly traced: Traced[] = [];

  constructor(settings: WorldSettings) {
    this.world = createWorld(settings);
    this.world.onTrace((traced) => this.traced.push(traced));
  }

  /** Lets time pass until the condition holds; false when that takes longer. */
  until(condition: () => boolean, withinMs = 20_000): boolean {
    return this.world.run({ untilMs: this.world.clock.monotonicMs() + withinMs, until: condition }) === 'condition';
  }

  wait(forMs: number, until?: () => boolean): void {
    this.world.run({ untilMs: this.world.clock.monotonicMs() + forMs, ...(until && { until }) });
  }

  crash(index: number, unsynced: UnsyncedFate = 'lost'): void {
    this.world.crash(index, { unsynced });
  }

  indices(): readonly number[] {
    return Array.from({ length: this.world.size }, (_, index) => index);
  }

  /** The events of one name, of all nodes in the order of time. */
  said(event: string): Traced[] {
    return this.traced.filter((traced) => traced.event === event);
  }
}
