/** A planted race: two invitations at once bill one address twice. Gives options for the plugin `organization`. */
export async function plant(pool) {
  await pool.query('create table if not exists billed_seats (id serial primary key, email text)');

  async function beforeCreateInvitation({ invitation: { email } }) {
    const { rowCount } = await pool.query('select 1 from billed_seats where email = $1', [email]);
    if (rowCount === 0) await pool.query('insert into billed_seats (email) values ($1)', [email]);
  }
  return { organizationHooks: { beforeCreateInvitation } };
}
