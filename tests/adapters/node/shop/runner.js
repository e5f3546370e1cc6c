// The same words for all runners. Vitest runs with --globals.
const { describe, it, before, after, beforeAll, afterAll } = globalThis.it ? globalThis : require('node:test');

module.exports = { describe, it, before: before ?? beforeAll, after: after ?? afterAll };
