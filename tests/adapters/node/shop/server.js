const { store, actions } = require('./cards.js');

// The mounted application hides its routes until a request runs.
const app = require('express')().use(require('./app.js')(actions));

store.open().then(() => {
  const server = app.listen(0, '127.0.0.1', () => process.send(server.address().port));
});
