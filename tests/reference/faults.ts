import { faultCatalogue } from '@qflow/plugin';
import { slowRequests, slowRequestsSchema } from '@qflow/suites';
import * as z from 'zod';
import { code, table } from './markdown.ts';
import { makersIn } from './summaries.ts';

interface Shape {
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly items?: Shape | false;
  readonly type?: string;
}

/** Said of all faults, or of all faults of links, below the table. */
const common = ['kind', 'nodes', 'shape', 'way', 'intensity'];

export function faultsTable(): string {
  const makers = [
    'chaos/core/src/faults',
    'chaos/core/src/faults/byzantine',
    'chaos/suites/src',
    'qflow/plugin/src/faults',
  ].flatMap((folder) => makersIn(folder, 'Fault'));
  const all = { ...faultCatalogue, 'slow-requests': { schema: slowRequestsSchema, make: slowRequests } };
  const rows = Object.entries(all).map(([kind, { schema, make }]) => {
    const summary = makers.find(({ maker }) => maker === make.name)?.summary ?? `(nothing is said above ${make.name})`;
    return [code(kind), summary, optionsOf(schema)];
  });
  return table(['fault', 'what it does', 'options (default)'], rows);
}

/** The names of a fault's own options, with what they may be. */
function optionsOf(schema: z.ZodType): string {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as {
    readonly properties?: Readonly<Record<string, Shape>>;
  };
  const own = Object.entries(properties).filter(([name]) => !common.includes(name));
  return own.map(([name, shape]) => `\`${name}\` ${valuesOf(shape)}`.trim()).join('; ') || '–';
}

function valuesOf(shape: Shape): string {
  const { minimum, maximum, exclusiveMinimum, enum: values, items } = shape;
  // `false` after a fixed number of values.
  const each = items ? valuesOf(items) : '';
  const least = minimum ?? exclusiveMinimum;
  const range =
    values?.join(', ') ??
    (least === undefined || maximum === undefined
      ? each && `list of ${each}`
      : maximum >= Number.MAX_SAFE_INTEGER
        ? `${least} or more`
        : `${least} to ${maximum}`);
  return `${range}${shape.default === undefined ? '' : ` (${JSON.stringify(shape.default)})`}`.trim();
}
