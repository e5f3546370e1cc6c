import type { NodeEvent } from '@qflow/checkers';

export const field = ({ value }: Pick<NodeEvent, 'value'>, name: string): unknown =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[name] : undefined;
