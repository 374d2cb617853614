/**
 * Finds the end of a zstd frame from its headers, because Node's decoder continues with the next frame. It checks nothing:
 * the decoder refuses a frame whose headers are damaged.
 * @see https://www.rfc-editor.org/rfc/rfc8878#name-zstandard-frames
 */

const MAGIC_BYTES = 4;
const CHECKSUM_BYTES = 4;
const BLOCK_HEADER_BYTES = 3;
/** Such a block stores one byte, and its size says how often that is repeated. */
const RLE_BLOCK = 1;

export class FrameBounds {
  #next: "descriptor" | "block" | "end" = "descriptor";
  /** Bytes of the frame that come before `#next`. */
  #skipped = MAGIC_BYTES;
  #checksumBytes = 0;
  #header = { value: 0, bytes: 0 };

  get isEnded(): boolean {
    return this.#next === "end" && this.#skipped === 0;
  }

  /** @param bytes - continue those of the previous call @returns their part that belongs to the frame */
  take(bytes: Uint8Array): Uint8Array {
    let at = 0;
    while (at < bytes.length && !this.isEnded) {
      const passed = Math.min(this.#skipped, bytes.length - at);
      this.#skipped -= passed;
      if (passed > 0) at += passed;
      else if (this.#next === "descriptor") this.#readDescriptor(bytes[at++] ?? 0);
      else this.#readBlockHeader(bytes[at++] ?? 0);
    }
    return bytes.subarray(0, at);
  }

  #readDescriptor(descriptor: number): void {
    const [sizeFlag, singleSegment] = [descriptor >> 6, (descriptor >> 5) & 1];
    const windowBytes = 1 - singleSegment;
    const dictionaryIdBytes = (1 << (descriptor & 3)) >> 1;
    const contentSizeBytes = sizeFlag === 0 ? singleSegment : 1 << sizeFlag;
    this.#skipped = windowBytes + dictionaryIdBytes + contentSizeBytes;
    this.#checksumBytes = descriptor & 4 ? CHECKSUM_BYTES : 0;
    this.#next = "block";
  }

  #readBlockHeader(byte: number): void {
    const header = this.#header;
    header.value |= byte << (8 * header.bytes);
    header.bytes += 1;
    if (header.bytes < BLOCK_HEADER_BYTES) return;
    const [isLast, type, size] = [(header.value & 1) === 1, (header.value >> 1) & 3, header.value >> 3];
    this.#header = { value: 0, bytes: 0 };
    this.#skipped = (type === RLE_BLOCK ? 1 : size) + (isLast ? this.#checksumBytes : 0);
    if (isLast) this.#next = "end";
  }
}
