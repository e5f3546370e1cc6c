const hang = () => new Promise((resolve) => setTimeout(resolve, 3000));

if (globalThis.it) it('hangs', hang, 200)?.timeout?.(200);
else require('node:test').it('hangs', { timeout: 200 }, hang);
