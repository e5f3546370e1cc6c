export { credentialsOfVariables, type Mask, maskOf } from '@qflow/host/secrets';
export { maskedIo } from './masked-io.ts';
