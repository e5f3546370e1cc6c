export { credentialsOfVariables } from './credentials.ts';
export { type Mask, maskedError, maskOf } from './mask.ts';
export { maskedIo } from './masked-io.ts';
