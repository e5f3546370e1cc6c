import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { type Endpoint, isSuccess } from './endpoints.ts';

/** A rewind brings back a first use that the stores decide on. One that the server remembers stays used up, and is listed. */
export function listFirstUse(
  harness: Pick<Harness, 'leaveOut'>,
  { name, exchanges }: Endpoint,
  replays: Reference,
): void {
  const [first, ...later] = exchanges.filter(isSuccess);
  const known = [...later, ...callsOf(replays)].flatMap(({ touches }) => touches);
  const own = first?.touches.filter((table) => !known.includes(table)) ?? [];
  if (own.length > 0)
    harness.leaveOut(
      `the first use of ${name} (its calls for ${own.slice(0, 3).join(', ')})`,
      'no replay makes them again; a written operation is tested on fresh deployments',
    );
}
