export { protocolNamed, protocols, traitsOf, whyUndecoded } from './catalogue.ts';
export { decode } from './decode.ts';
export { purposeOfResponse } from './packets.ts';
export type { Traits } from './protocol.ts';
export { CallLog, type LoggedCall } from './wire/call-log.ts';
export { lossShares } from './wire/response-loss.ts';
export { type Decoder, Session } from './wire/session.ts';
export { type LinkTap, Tap } from './wire/tap.ts';
export type { Wire } from './wire/wire.ts';
