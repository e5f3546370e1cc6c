/** Every process of a deployment carries this variable, and so do the processes that those start. */
export const markVariable = 'QFLOW_CHAOS_RUN';
/** And this one: who started it, as text of `identityText`. */
export const frameworkVariable = 'QFLOW_CHAOS_FRAMEWORK';

/** What a mark tells: whose deployment it is, where, and where that is written down. */
export interface MarkParts {
  readonly runId: string;
  readonly directory: string;
  readonly state: string | null;
}

/** Everything of a deployment carries it. Without a line break in it, it tells no state directory. */
export const markOf = ({ runId, directory, state }: MarkParts & { readonly state: string }): string =>
  `${runId}:${directory}\n${state}`;

export function partsOf(mark: string): MarkParts {
  const [named = '', state = null] = mark.split('\n');
  const end = named.indexOf(':');
  return { runId: named.slice(0, end), directory: named.slice(end + 1), state };
}
