import projects from './vitest.workspace.mjs';

// Versions before 3.2 read the other file by themselves.
export default { test: { projects } };
