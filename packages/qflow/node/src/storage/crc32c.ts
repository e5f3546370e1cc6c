/** CRC-32C (Castagnoli), reflected polynomial 0x82F63B78 (RFC 3720, section 12.1). Goes on from `seed`, a previous checksum. */
export function crc32c(bytes: Uint8Array, seed = 0): number {
  let crc = ~seed;
  let index = 0;
  // Slicing by eight: the look-ups of one round do not wait for each other.
  for (; index + 8 <= bytes.length; index += 8) {
    crc =
      tables[7 * 256 + ((crc ^ bytes[index]!) & 0xff)]! ^
      tables[6 * 256 + (((crc >>> 8) ^ bytes[index + 1]!) & 0xff)]! ^
      tables[5 * 256 + (((crc >>> 16) ^ bytes[index + 2]!) & 0xff)]! ^
      tables[4 * 256 + ((crc >>> 24) ^ bytes[index + 3]!)]! ^
      tables[3 * 256 + bytes[index + 4]!]! ^
      tables[2 * 256 + bytes[index + 5]!]! ^
      tables[256 + bytes[index + 6]!]! ^
      tables[bytes[index + 7]!]!;
  }
  for (; index < bytes.length; index++) {
    crc = tables[(crc ^ bytes[index]!) & 0xff]! ^ (crc >>> 8);
  }
  return ~crc >>> 0;
}

/** Table n has the remainder of each byte that n zero bytes follow. */
const tables = new Int32Array(8 * 256).map((_, place) => {
  let crc = place & 0xff;
  for (let bits = 8 * (1 + (place >> 8)); bits > 0; bits--) {
    crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  }
  return crc;
});
