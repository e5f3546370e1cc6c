// biome-ignore lint/style/useNodejsImportProtocol: Jest 26 does not know the prefix
const { mkdirSync, rmdirSync } = require('fs');
const { describe, it } = require('../runner.js');

/** Tests that fail beside each other. */
module.exports = (group) =>
  describe(group, ...(globalThis.it ? [] : [{ concurrency: true }]), () => {
    for (const name of ['first', 'second']) {
      (it.concurrent ?? it)(name, async () => {
        mkdirSync('lock');
        await new Promise((resolve) => setTimeout(resolve, 200));
        rmdirSync('lock');
      });
    }
  });
