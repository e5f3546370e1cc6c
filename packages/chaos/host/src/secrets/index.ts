export { credentialsIn, credentialsOfVariables, decoded, isCredentialName, valuesNamed } from './credentials.ts';
export { growingMask, type Mask, maskedError, maskOf } from './mask.ts';
