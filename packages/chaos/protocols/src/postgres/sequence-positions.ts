import type { Client } from 'pg';

const NAMES = `select oid::regclass::text as name from pg_class where relkind = 'S' and relpersistence <> 't'`;

interface Position {
  readonly name: string;
  readonly value: string;
  readonly isCalled: boolean;
}

/** Only the sequence itself tells the next value after a restart. */
export async function positionsIn(client: Client): Promise<readonly Position[]> {
  const queries = (await client.query(NAMES)).rows.map(
    ({ name }) =>
      `select ${client.escapeLiteral(name)} as name, last_value as value, is_called as "isCalled" from ${name}`,
  );
  return queries.length === 0 ? [] : (await client.query(queries.join(' union all '))).rows;
}

export async function moveSequences(client: Client, wanted: readonly Position[]): Promise<void> {
  for (const now of await positionsIn(client)) {
    const { name, value, isCalled } = wanted.find((one) => one.name === now.name) ?? now;
    if (value !== now.value || isCalled !== now.isCalled)
      await client.query('select setval($1, $2, $3)', [name, value, isCalled]);
  }
}
