export {
  credentialsIn,
  credentialsOfVariables,
  decoded,
  isCredential,
  isSecretField,
  valuesNamed,
} from './credentials.ts';
export { maskedDocument } from './document.ts';
export { growingMask, type Mask, maskedError, maskOf } from './mask.ts';
export { isCredentialName, secrecyOf } from './names.ts';
