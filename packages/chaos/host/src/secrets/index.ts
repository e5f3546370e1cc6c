export { credentialsIn, credentialsOfVariables, decoded, valuesNamed } from './credentials.ts';
export { growingMask, type Mask, maskedError, maskOf } from './mask.ts';
