export { credentialsOfVariables } from './credentials.ts';
export { type Mask, maskOf } from './mask.ts';
export { maskedIo } from './masked-io.ts';
