export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Keys whose value may be several commands, which run in turn. */
export const areCommandsAt = (path: readonly (string | number)[]): boolean =>
  path.at(-1) === 'before' || /^target\.(traffic|tests)(\.run)?$/.test(path.join('.'));

/** Keys whose value is a command. A service may be one, too. */
export const isCommandAt = (path: readonly (string | number)[]): boolean =>
  ((commandKeys.has(path.at(-1)) || areCommandsAt(path)) && path.at(-2) !== 'operations') ||
  (path.length === 3 && path[0] === 'target' && path[1] === 'services');

const commandKeys: ReadonlySet<unknown> = new Set(['start', 'upgrade', 'command', 'inject', 'verify', 'undo']);

/** A YAML alias can make a value contain itself. */
export const MAX_DEPTH = 12;
