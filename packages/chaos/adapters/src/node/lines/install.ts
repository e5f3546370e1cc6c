import type { Settings } from '../../contract.ts';

export function installLines(_: Settings): void {}

/** For a request that reaches the application past `http.Server`. */
export function beforeRequest(): void {}
