/** Undefined until `loadBson` has resolved. Most runs never meet MongoDB, and start sooner without the library. */
export let bson: typeof import('bson');

export async function loadBson(): Promise<void> {
  bson ??= await import('bson');
}

export type Document = Readonly<Record<string, unknown>>;

/** An ObjectId, a date and their like are values, and no documents. */
export const isDocument = (value: unknown): value is Document =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

// A peer may send any type in any place.
export const documentIn = (value: unknown): Document => (isDocument(value) ? value : {});
export const listIn = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const textIn = (value: unknown): string => (typeof value === 'string' ? value : '');
export const numberIn = (value: unknown): number => (typeof value === 'object' ? 0 : Number(value) || 0);

/** The server stores patterns and strings that JavaScript would refuse. */
export const LENIENT = { bsonRegExp: true, validation: { utf8: false } } as const;
