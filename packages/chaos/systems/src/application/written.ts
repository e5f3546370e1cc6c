import type { Json } from '@qflow/checkers';
import { leavesOf } from '../http/fields.ts';
import type { Filling } from '../http/request-template.ts';

/** So many acknowledgements of one status show the fields that it always has. They come before any fault. */
const SAMPLES = 10;

/** The responses to the acknowledged writes of one cluster. All its clients share them. */
export class Written {
  /** The fields that later requests need, by key. */
  readonly fields = new Map<string, Filling>();
  readonly #usual = new Map<number, { readonly samples: number; readonly paths: readonly string[] }>();

  /** A field that the other acknowledgements with this status have, and that is missing or null in this one. */
  lackIn(status: number, body: Json): string | undefined {
    const own = leavesOf(body).flatMap(([path, value]) => (value === null || path === '' ? [] : path));
    const { samples, paths } = this.#usual.get(status) ?? { samples: 0, paths: own };
    if (samples >= SAMPLES) return paths.find((path) => !own.includes(path));
    this.#usual.set(status, { samples: samples + 1, paths: paths.filter((path) => own.includes(path)) });
    return undefined;
  }
}
