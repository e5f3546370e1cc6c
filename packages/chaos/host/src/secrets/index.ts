export {
  credentialsIn,
  credentialsOfVariables,
  decoded,
  isCredential,
  isSecretField,
  valuesNamed,
} from './credentials.ts';
export { maskedDocument } from './document.ts';
export { credentialsOf, excerptOf } from './excerpt.ts';
export { growingMask } from './growing-mask.ts';
export { type Mask, maskedError, maskOf } from './mask.ts';
export { roleInPair, secrecyOf } from './names.ts';
export { isSecretPair } from './pairs.ts';
export { looksRandom } from './paths.ts';
