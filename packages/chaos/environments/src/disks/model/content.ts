export const PAGE = 4096;
/** All pages of zeros share this buffer, so preallocated logs take no memory. */
export const ZEROS: Buffer = Buffer.alloc(PAGE);
export const pageOf = (offset: number): number => Math.floor(offset / PAGE);

/** The bytes of a sparse file. */
export class Content {
  size = 0;
  readonly pages = new Map<number, Buffer>();

  read(offset = 0, length = this.size): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, this.size - offset)));
    for (let at = offset; at < offset + bytes.length;) {
      at += (this.pages.get(pageOf(at)) ?? ZEROS).copy(bytes, at - offset, at % PAGE);
    }
    return bytes;
  }

  /** @param bytes must lie within one page */
  write(offset: number, bytes: Buffer): void {
    let page = this.pages.get(pageOf(offset)) ?? ZEROS;
    if (bytes === ZEROS) page = ZEROS;
    else {
      if (page === ZEROS) page = Buffer.alloc(PAGE);
      bytes.copy(page, offset % PAGE);
    }
    this.pages.set(pageOf(offset), page);
    this.size = Math.max(this.size, offset + bytes.length);
  }

  resize(size: number): void {
    if (size < this.size) {
      for (const index of this.pages.keys()) if (index * PAGE >= size) this.pages.delete(index);
      this.pages.get(pageOf(size))?.fill(0, size % PAGE);
    }
    this.size = size;
  }

  storedBytes(): number {
    let bytes = 0;
    for (const page of this.pages.values()) if (page !== ZEROS) bytes += PAGE;
    return bytes;
  }
}
