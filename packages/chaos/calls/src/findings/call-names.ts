import { basename } from 'node:path';
import type { CodePlace } from '@qflow/core';
import type { CallStep } from '../cases/steps.ts';
import { withPlaceholders } from '../instruments/effects/names.ts';
import { mainTableOf } from '../instruments/trace/call.ts';

/** Names the calls of a finding in its advice, with their lines where these are known. */
export class CallNames {
  readonly #places: readonly CodePlace[];

  constructor(places: readonly CodePlace[]) {
    this.#places = places;
  }

  /** Undefined also for a statement that several lines send. */
  placeOf({ call }: CallStep): CodePlace | undefined {
    const [first, ...others] = this.#places.filter((place) => place.call === call.shape && place.line !== undefined);
    return others.every(({ file, line }) => file === first?.file && line === first?.line) ? first : undefined;
  }

  /** ` at cards.py:27`, or nothing. */
  at(step: CallStep): string {
    const place = this.placeOf(step);
    return place?.file === undefined ? '' : ` at ${basename(place.file)}:${place.line}`;
  }

  /** `read of cards at cards.py:27`. */
  of(step: CallStep, noun: string = step.call.kind, table = mainTableOf(step.call)): string {
    return `${noun}${table === '' ? '' : ` of ${withPlaceholders(table)}`}${this.at(step)}`;
  }
}
