const express = require('express');

/**
 * `spend` and `pay` have a bug each, and `redeem` and `give` are their sound twins.
 * @param db has `query(sql, values)`, which resolves with the rows, and `transaction(work)`, whose work gets such an object again
 */
module.exports = (db) => {
  async function debit(own, id, lock) {
    const [{ balance }] = await own.query(`select balance from cards where id = $1 ${lock}`, [id]);
    if (balance < 10) return 409;
    await own.query('update cards set balance = $1 where id = $2', [balance - 10, id]);
    return 200;
  }
  async function debitAndRecord(own, id) {
    const taken = await own.query(
      'update cards set balance = balance - 10 where id = $1 and balance >= 10 returning id',
      [id],
    );
    if (taken.length === 0) return 409;
    await own.query('insert into receipts (card) values ($1)', [id]);
    return 200;
  }
  const actions = {
    spend: (id) => db.transaction((own) => debit(own, id, '')),
    redeem: (id) => db.transaction((own) => debit(own, id, 'for update')),
    pay: (id) => debitAndRecord(db, id),
    give: (id) => db.transaction((own) => debitAndRecord(own, id)),
  };
  const app = express();
  for (const [name, act] of Object.entries(actions)) {
    app.post(`/${name}/:id`, (request, response) => {
      act(Number(request.params.id)).then(
        (status) => response.sendStatus(status),
        () => response.sendStatus(500),
      );
    });
  }
  return app;
};
