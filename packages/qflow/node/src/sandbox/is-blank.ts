const zeros = Buffer.alloc(64 * 1024);

/** The kernel shows one and the same page for all that nobody has written to, so they take next to no time to read. */
export const isBlank = (bytes: Uint8Array): boolean =>
  bytes.length <= zeros.length && zeros.compare(bytes, 0, bytes.length, 0, bytes.length) === 0;
