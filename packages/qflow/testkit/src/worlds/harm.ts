import type { Ports, Random } from '@qflow/ports';
import type { World } from '@qflow/simulation';

export interface HarmSettings {
  /** Begins the next life of a node that died. */
  readonly start: (node: number, ports: Ports) => void;
  /** The greatest delay and jitter of a link, and the longest that a node is away which died at an event. */
  readonly greatest: { readonly delayMs: number; readonly jitterMs: number; readonly awayMs: number };
  /** What the run has written down so far. How much it is names the next random stream. */
  readonly recorded: readonly unknown[];
}

/** What happens to the nodes and links of a world that lives through a seed. All of it ends by itself, or with `heal`. */
export class Harm {
  readonly #world: World;
  readonly #settings: HarmSettings;
  /** The event at which the next node dies, in the middle of a step. */
  #fatal: string | null = null;

  constructor(world: World, settings: HarmSettings) {
    this.#world = world;
    this.#settings = settings;
  }

  crash(node: number, lastsMs: number): void {
    if (this.#world.isAlive(node)) {
      this.#world.crash(node);
      this.#world.clock.after(lastsMs, () => this.#restart(node));
    }
  }

  /** The first node that says one of these, drawn now, dies of it. */
  crashAtOneOf(events: readonly string[], draw: Random): void {
    this.#fatal = events[draw.between(0, events.length - 1)] as string;
  }

  /** Has to hear all that nodes say which may die. */
  hear(node: number, event: string): void {
    if (event === this.#fatal) {
      this.#fatal = null;
      this.crash(node, this.#stream('crash').between(20, this.#settings.greatest.awayMs));
    }
  }

  pause(node: number, lastsMs: number): void {
    this.#world.pause(node);
    this.#world.clock.after(lastsMs, () => this.#world.resume(node));
  }

  /** Cuts some nodes off from the others, in both directions or only in the one that they send in. */
  partition(draw: Random, lastsMs: number, isOneWay: () => boolean = () => false): void {
    const { network, size, clock } = this.#world;
    const away = Array.from({ length: size }, () => draw.unit() < 0.4);
    const oneWay = isOneWay();
    const cuts = away.flatMap((one, from) =>
      away.flatMap((other, to) => (one !== other && (one || !oneWay) ? [[from, to] as const] : [])),
    );
    for (const [from, to] of cuts) {
      network.cut(from, to);
    }
    clock.after(lastsMs, () => {
      for (const [from, to] of cuts) {
        network.heal(from, to);
      }
    });
  }

  setLinks(loss: number): void {
    const draw = this.#stream('links');
    const { delayMs, jitterMs } = this.#settings.greatest;
    const delay = { delayMs: 1 + draw.unit() * delayMs, jitterMs: draw.unit() * jitterMs };
    this.#eachLink((from, to) => {
      this.#world.network.setQuality(from, to, { ...delay, loss, duplicate: loss / 4, reorder: loss });
    });
  }

  /** Ends everything: all nodes live, and all links are whole and lose nothing. */
  heal(): void {
    this.#fatal = null;
    for (let node = 0; node < this.#world.size; node += 1) {
      this.#world.resume(node);
    }
    this.#eachLink((from, to) => this.#world.network.heal(from, to));
    this.setLinks(0);
    for (let node = 0; node < this.#world.size; node += 1) {
      this.#restart(node);
    }
  }

  #restart(node: number): void {
    if (!this.#world.isAlive(node)) {
      this.#settings.start(node, this.#world.restart(node));
    }
  }

  #eachLink(act: (from: number, to: number) => void): void {
    for (let from = 0; from < this.#world.size; from += 1) {
      for (let to = 0; to < this.#world.size; to += 1) {
        if (from !== to) {
          act(from, to);
        }
      }
    }
  }

  #stream = (name: string): Random => this.#world.random.stream(`${name} ${this.#settings.recorded.length}`);
}
