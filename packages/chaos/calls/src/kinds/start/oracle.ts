import type { Violation } from '../../cases/violation.ts';
import { type Fact, factsOf } from '../../instruments/effects/facts.ts';
import { type Entry, exchangeOf, type Reply } from '../../instruments/harness/entry.ts';
import { openStores } from '../../instruments/harness/instruments.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import { isSameTable } from '../../instruments/trace/call.ts';
import type { CaseRecord } from '../../judge/record.ts';
import { judged } from '../attempts/judged.ts';
import { runStage, type Stage } from './stages.ts';

/** Sequences skip numbers in a second attempt. */
export const FIELDS_OF_ATTEMPT = /(^|[._])id$|Id$/;

/** Migration tools number and time their runs. Their rows show by these columns, since users may rename their tables. */
const migrationRecords = [
  // Knex and Lucid, then Laravel.
  { columns: ['name', 'migration_time'], ofRun: ['batch'] },
  { columns: ['migration'], ofRun: ['batch'] },
  // Flyway and SQLx, then Atlas.
  { columns: ['checksum', 'installed_on'], ofRun: ['installed_rank', 'execution_time'] },
  { columns: ['hash', 'operator_version'], ofRun: ['execution_time'] },
  // Payload has no column of its own.
  { table: 'payload_migrations', columns: ['name'], ofRun: ['batch'] },
];

export function withoutFieldsOfRun(fact: Fact): Fact {
  const { subject, fields } = fact;
  const record = migrationRecords.find(
    ({ table = subject, columns }) => isSameTable(table, subject) && columns.every((column) => fields.has(column)),
  );
  return record ? { ...fact, fields: new Map([...fields].filter(([path]) => !record.ofRun.includes(path))) } : fact;
}

/** @property entry has to work after each start */
export type Starting = Sampling & { readonly entry: Entry | undefined };

export async function stateOf(context: Starting): Promise<readonly Fact[]> {
  const { stores, requester } = context;
  await openStores(context);
  const facts = factsOf([...(await stores.changes()), ...(await stores.schema())], requester.newWords());
  await stores.close();
  return facts.map(withoutFieldsOfRun);
}

type Disturbed = Pick<CaseRecord<'start'>, 'subject' | 'error' | 'isRace' | 'hasFinished'>;

/** Runs the stages after a disturbed one. They have to leave the usual state, and to serve. */
export async function judgeStart(
  context: Starting,
  { error, ...disturbed }: Disturbed,
  later: readonly Stage[],
  usual: readonly Fact[],
): Promise<readonly Violation[]> {
  const { sampler } = context;
  for (const stage of later) error ??= (await runStage(context, stage)).error;
  const found = sampler.linesOf(await stateOf(context));
  const exchange = error === undefined ? await failedExchange(context) : undefined;
  return judged(context, { of: 'start', ...disturbed, expected: sampler.linesOf(usual), found, error, exchange });
}

async function failedExchange({ entry, requester, recorder }: Starting): Promise<string | undefined> {
  let reply: Reply | undefined;
  async function isServed(): Promise<boolean> {
    reply = await (await requester.fresh(entry!))();
    return reply.outcome === 'accepted';
  }
  return !entry || (await recorder.until('repair', isServed, requester.withinMs)) ? undefined : exchangeOf(reply!);
}
