// Stands for a team's tests: each begins with a new database, and the last one leaves none.
import { store } from './stores.mjs';

for (const name of ['ada', 'bob']) {
  await store.drop();
  await store.create?.();
  await fetch(`${process.argv[2]}/users`, { method: 'POST', body: JSON.stringify({ name }) });
}
await store.drop();
process.exit();
