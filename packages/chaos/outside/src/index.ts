export { Outside } from './outside.ts';
export { hasStandIn, narrowestFirst, normalHost, type Rule, ruleFor, type Stub } from './rules.ts';
export { type Explained, explainMiss, lineFor, nameOfAddress } from './wording.ts';
