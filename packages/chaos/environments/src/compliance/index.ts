export { environmentCompliance } from './environment-compliance.ts';
export { fakeTarget } from './fake-target.ts';
export { linkCompliance } from './link-compliance.ts';
