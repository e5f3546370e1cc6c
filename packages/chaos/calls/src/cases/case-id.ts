import { createHash } from 'node:crypto';
import type { Call } from '../instruments/trace/call.ts';
import type { Statement } from '../instruments/trace/statement.ts';
import type { CaseSpec } from './case.ts';

// Users have stored the names and ids of cases. So no text of this file may change, however calls are displayed.

const LONGEST_SHAPE = 100;

/** A call, as the name of a case has it. */
export function nameOfCall({ caller, dependency, shape, occurrence }: Call): string {
  const short = shape
    .replace(/^select (.*?) from /, (whole, columns: string) => (columns.length > 30 ? 'select … from ' : whole))
    .replace(/^(insert into \S+) ?\([^)]{30,}\)/, '$1 (…)');
  const clipped = short.length > LONGEST_SHAPE ? `${short.slice(0, LONGEST_SHAPE)}…` : short;
  return `${caller} → ${dependency}: ${clipped}${occurrence > 1 ? ` (no. ${occurrence})` : ''}`;
}

export const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 8);

/** Their order and their number do not count. */
export const digestOfStatements = (all: readonly Statement[]): string =>
  digestOf([...new Set(all.map(({ verb, shape }) => `${verb} ${shape}`))].sort().join('\n'));

/** Whether the id or the name of a case belongs to this endpoint. */
export const isCaseOf = (endpoint: string, idOrName: string): boolean =>
  idOrName.startsWith(`${digestOf(endpoint)}-`) || idOrName.startsWith(`${endpoint}, `);

/** The id, the name and the row of each case of one experiment. */
export function identitiesOf(cases: readonly Pick<CaseSpec, 'call' | 'fault'>[], endpoint?: string) {
  const counts = new Map<string, number>();
  return cases.map(({ fault, call: given }) => {
    // Two long statements may begin alike.
    const count = (counts.get(`${fault} ${given}`) ?? 0) + 1;
    counts.set(`${fault} ${given}`, count);
    const call = count === 1 ? given : `${given} [${count}]`;
    const name = `${fault}: ${call}`;
    if (endpoint === undefined) return { id: digestOf(name), name, call, fault };
    return { id: `${digestOf(endpoint)}-${digestOf(name)}`, name: `${endpoint}, ${name}`, call, fault, endpoint };
  });
}
