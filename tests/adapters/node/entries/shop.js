// With BUG=1, two orders at the same moment can both take the last pieces.
import pg from 'pg';

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});

export const migrate = () => db.query('create table if not exists items (id serial primary key, stock int not null)');

export async function addItem(stock) {
  return (await db.query('insert into items (stock) values ($1) returning id', [stock])).rows[0].id;
}

export async function order(id, count) {
  const [item] = (await db.query('select stock from items where id = $1', [id])).rows;
  if (item.stock < count) return false;
  const condition = process.env.BUG === '1' ? '' : 'and stock >= $2';
  return (await db.query(`update items set stock = stock - $2 where id = $1 ${condition}`, [id, count])).rowCount === 1;
}

export class Deliveries {
  /** Its twin gives way to a concurrent call, and tells that only by its value. */
  async book(id, count) {
    const [{ stock }] = (await db.query('select stock, id from items where id = $1', [id])).rows;
    const condition = process.env.BUG === '1' ? '$3 = $3' : 'stock = $3';
    const update = `update items set stock = $2 where id = $1 and ${condition}`;
    return (await db.query(update, [id, stock + count, stock])).rowCount === 1;
  }
}

export const priceOf = (count) => 5 * count;
