const { writeFileSync } = require('node:fs');

require('./endpoint.js')('stuck', () => new Promise(() => writeFileSync('pids', `${process.pid} ${process.ppid}`)));
