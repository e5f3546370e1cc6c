import type { EndpointResult } from '@qflow/core';
import type { Exchange, Write } from '../model/exchange.ts';
import { type Endpoint, Traffic } from '../plan/endpoints.ts';
import { type Meeting, meetingsIn } from '../plan/meetings.ts';
import type { ForeignKey } from '../state/stores.ts';

// Users' files hold the names and ids of 0.4.0, which tested one request of each endpoint. So no rule of this file may change.

/** A recording as 0.4.0 saw it. */
export class FormerTraffic {
  /** Lists of alternatives. */
  readonly meetings: readonly (readonly Meeting[])[];
  readonly #endpoints = new Map<number, { readonly name: string; readonly sample: Exchange | undefined }>();

  constructor(tape: readonly Exchange[], foreignKeys: readonly ForeignKey[]) {
    const renamed = tape.map((one) => ({
      ...one,
      endpoint: one.formerEndpoint!,
      changes: one.isRead ? [] : one.changes,
    }));
    const traffic = new Traffic(renamed, () => false);
    for (const endpoint of traffic.endpoints) this.#add(endpoint, traffic);
    this.meetings = meetingsIn(traffic, foreignKeys)
      .map((all) => all.filter(({ since }) => since === undefined))
      .filter(({ length }) => length > 0)
      .map((all) =>
        all.map(({ first, second, why }) => ({ first: tape[first.place] as Write, second: tape[second.place]!, why })),
      );
  }

  nameOf({ place, formerEndpoint }: Exchange): string {
    return this.#endpoints.get(place)?.name ?? formerEndpoint!;
  }

  hasName(name: string): boolean {
    return [...this.#endpoints.values()].some((one) => one.name === name);
  }

  /** Whether it stood for its endpoint. */
  readonly isSample = ({ place }: Exchange): boolean => this.#endpoints.get(place)?.sample?.place === place;

  /** The fields of a result that relate an endpoint or a path to 0.4.0. @param isPath the exchange is the sample of one */
  marksOf(exchange: Exchange, isPath: boolean): Pick<EndpointResult, 'isNew' | 'formerName'> {
    const formerName = this.nameOf(exchange);
    if (!(isPath ? this.isSample(exchange) : this.#isUntested(exchange))) return { isNew: true };
    return formerName === exchange.endpoint ? {} : { formerName };
  }

  /** Whether no request could stand for its endpoint. */
  #isUntested({ place }: Exchange): boolean {
    return this.#endpoints.has(place) && !this.#endpoints.get(place)!.sample;
  }

  /** The first request with the most tables stood for all that shared a table with it. */
  #add({ name, exchanges, writes }: Endpoint, traffic: Traffic): void {
    const ranked = writes.toSorted((one, other) => traffic.tablesOf(other).length - traffic.tablesOf(one).length);
    const shares = (one: Exchange, other: Exchange): boolean =>
      traffic.tablesOf(one).some((table) => traffic.tablesOf(other).includes(table));
    const samples = ranked.slice(0, 1);
    for (const write of ranked)
      if (traffic.tablesOf(write).length > 0 && !samples.some((one) => shares(one, write))) samples.push(write);
    for (const exchange of exchanges) {
      const sample = samples.find((other) => shares(exchange, other)) ?? samples[0];
      this.#endpoints.set(exchange.place, {
        name: samples.length < 2 ? name : `${name} [${traffic.tablesOf(sample!)[0]}]`,
        sample,
      });
    }
  }
}
