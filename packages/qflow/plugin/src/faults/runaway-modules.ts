/**
 * WebAssembly modules in base64. Each exports `memory`, `alloc` and `run` as a step has to; what `run` does stands above it.
 * `resources/wasm-limits` runs all of them, and fails where one ends otherwise than it should.
 */
export const runawayModules = {
  /** (loop (br 0)) */
  loops:
    'AGFzbQEAAAABDAJgAX8Bf2ACf38BfgMDAgABBQMBAAEHGAMGbWVtb3J5AgAFYWxsb2MAAANydW4AAQoQAgUAQYAICwgAA0AMAAsACwsSAQBBAAsMeyJvdXRwdXQiOjF9',
  /** (loop (br_if 0 (i32.ne (memory.grow (i32.const 1)) (i32.const -1)))) unreachable */
  allocates:
    'AGFzbQEAAAABDAJgAX8Bf2ACf38BfgMDAgABBQMBAAEHGAMGbWVtb3J5AgAFYWxsb2MAAANydW4AAQoXAgUAQYAICw8AA0BBAUAAQX9HDQALAAsLEgEAQQALDHsib3V0cHV0IjoxfQ==',
  /** (drop (call $f)), with (func $f (result i32) (i32.add (call $f) (i32.const 1))) */
  recurses:
    'AGFzbQEAAAABEANgAX8Bf2AAAX9gAn9/AX4DBAMAAQIFAwEAAQcYAwZtZW1vcnkCAAVhbGxvYwAAA3J1bgACChcDBQBBgAgLBwAQAUEBagsHABABGkIMCwsSAQBBAAsMeyJvdXRwdXQiOjF9',
  /** (i64.const 60000): the place of its result is nearly all of its memory */
  returnsTooMuch:
    'AGFzbQEAAAABDAJgAX8Bf2ACf38BfgMDAgABBQMBAAEHGAMGbWVtb3J5AgAFYWxsb2MAAANydW4AAQoOAgUAQYAICwYAQuDUAwsLEgEAQQALDHsib3V0cHV0IjoxfQ==',
  /** (drop (call $write …)), with (import "wasi_snapshot_preview1" "fd_write" (func $write …)) */
  reachesOut:
    'AGFzbQEAAAABFANgBH9/f38Bf2ABfwF/YAJ/fwF+AiMBFndhc2lfc25hcHNob3RfcHJldmlldzEIZmRfd3JpdGUAAAMDAgECBQMBAAEHGAMGbWVtb3J5AgAFYWxsb2MAAQNydW4AAgoXAgUAQYAICw8AQQFBAEEBQQgQABpCDAsLEgEAQQALDHsib3V0cHV0IjoxfQ==',
} as const;
