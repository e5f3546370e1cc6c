const shared = { root: new URL('.', import.meta.url).pathname, globals: true, setupFiles: ['./setup.mjs'] };

export default [
  { test: { ...shared, name: 'own', include: ['spend.spec.mjs'], runner: './runner.mts' } },
  { test: { ...shared, name: 'web', include: ['redeem.spec.mjs', 'skips.spec.mjs'], environment: './web.mjs' } },
];
