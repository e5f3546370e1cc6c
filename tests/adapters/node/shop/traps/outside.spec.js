const endpoint = require('./endpoint.js');

endpoint('stubbed', () => fetch(`http://127.0.0.1:${process.env.STUBBED_PORT}`));
endpoint('unnamed', () => fetch(`http://127.0.0.1:${process.env.UNNAMED_PORT}`).catch(() => {}));
