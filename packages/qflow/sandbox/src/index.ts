export { createSandbox } from './create-sandbox.ts';
export { meterEngine } from './javascript/engine.ts';
export { type EngineImage, imageFile, prepareEngine, readImage } from './javascript/engine-image.ts';
