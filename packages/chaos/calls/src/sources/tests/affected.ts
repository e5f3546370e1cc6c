import type { Occasion } from '../../changes/impact.ts';
import type { Since } from '../../harness/since.ts';
import { isQuery } from '../traffic/endpoint-names.ts';
import { isSuccess } from '../traffic/endpoints.ts';
import { endpointOf, type Probe, type WriteProbe } from './probe.ts';
import type { Announced } from './test-run.ts';

/** `--since` while the tests run. A path is decided in its pause, although only a later request may show that it is affected. */
export class AffectedInTests {
  readonly #since: Since;
  /** For each path without its cases: its endpoint, and those of its reads. */
  readonly #passedOver = new Map<string, readonly string[]>();
  readonly #selected = new Set<string>();
  #occasion: Occasion = { kind: 'start' };

  constructor(since: Since) {
    this.#since = since;
  }

  readonly has = ({ endpoint }: { readonly endpoint: string }): boolean => this.#since.selects(endpoint);

  hasPassedOver(title: string): boolean {
    return this.#passedOver.has(title);
  }

  /** The titles of the paths that have proved to be affected after their pause. */
  get missed(): readonly string[] {
    return [...this.#passedOver].flatMap(([title, names]) => (names.some(this.#since.selects) ? title : []));
  }

  beforeRequest(announced: Announced): void {
    this.#since.note(this.#occasion);
    // Without a trial, the functions of a request mix with those of its test.
    this.#occasion = isQuery(announced.request)
      ? { kind: 'other' }
      : { kind: 'nearby', endpoint: endpointOf(announced) };
  }

  /** @param visit runs the cases of that pause */
  async *afterTrial<Item>(probe: Probe, announced: Announced, visit: AsyncIterable<Item>): AsyncIterable<Item> {
    const { log } = this.#since;
    const lines = log.take();
    this.#since.note({ kind: isSuccess(probe) ? 'request' : 'refusal', endpoint: probe.endpoint }, lines);
    // Some frameworks tell the route only after the request.
    this.#since.note({ kind: 'nearby', endpoint: endpointOf(announced) }, lines);
    this.#occasion = { kind: 'other' };
    for await (const item of visit) {
      log.pause();
      yield item;
      log.resume();
    }
  }

  /** Whether this path gets its cases now. @param reads that its cases would send */
  admits({ endpoint, path }: WriteProbe, reads: readonly Announced[]): boolean {
    const names = [endpoint, ...reads.map(endpointOf)];
    const isAffected = names.some(this.#since.selects);
    this.#passedOver.delete(path.title);
    if (isAffected) this.#selected.add(endpoint);
    else this.#passedOver.set(path.title, names);
    return isAffected;
  }

  /** After the last test. */
  conclude(paths: readonly WriteProbe[]): void {
    this.#since.note(this.#occasion);
    this.#occasion = { kind: 'other' };
    this.#since.conclude(paths.map(({ endpoint }) => endpoint));
  }

  report(endpoints: readonly string[], isWhole: boolean): void {
    this.#since.report([...this.#selected, ...endpoints.filter(this.#since.selects)], isWhole);
  }
}
