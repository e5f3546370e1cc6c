// Vite loads the files of such an environment as for a browser, as with jsdom.
export default { name: 'web', transformMode: 'web', viteEnvironment: 'client', setup: () => ({ teardown() {} }) };
