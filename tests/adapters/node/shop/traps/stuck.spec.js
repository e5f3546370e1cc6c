const { existsSync, writeFileSync } = require('node:fs');

// The first run of the tests has no pause, and has to end.
const isObserved = !existsSync('observed');
writeFileSync('observed', '');

require('./endpoint.js')(
  'stuck',
  () => isObserved || new Promise(() => writeFileSync('pids', `${process.pid} ${process.ppid}`)),
);
