export { emit, serialQueue, serve } from './serve.ts';
