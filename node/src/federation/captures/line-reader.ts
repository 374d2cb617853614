/** Reads lines of JSON, and the bytes after them, from a response of a peer. */
const LINE_FEED = 0x0a;

export class LineReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array();

  constructor(body: AsyncIterable<Uint8Array>) {
    this.#chunks = body[Symbol.asyncIterator]();
  }

  /** @returns `undefined` if the response ends first, or the line is too long @throws {SyntaxError} */
  async json(maxBytes: number): Promise<unknown> {
    const parts: Uint8Array[] = [];
    for (let length = 0; length <= maxBytes;) {
      const chunk = await this.#next();
      if (chunk === undefined) return undefined;
      const end = chunk.indexOf(LINE_FEED);
      parts.push(end < 0 ? chunk : chunk.subarray(0, end));
      length += end < 0 ? chunk.length : end;
      if (end < 0 || length > maxBytes) continue;
      this.#rest = chunk.subarray(end + 1);
      return JSON.parse(Buffer.concat(parts).toString());
    }
    return undefined;
  }

  /** The rest of the response. @returns `undefined` unless it has exactly this length */
  async rest(length: number): Promise<Uint8Array | undefined> {
    // Not from the shared pool, of which a cached body would retain a whole block.
    const bytes = new Uint8Array(length);
    let filled = 0;
    for (let chunk = await this.#next(); chunk !== undefined; chunk = await this.#next()) {
      if (filled + chunk.length > length) return undefined;
      bytes.set(chunk, filled);
      filled += chunk.length;
    }
    return filled === length ? bytes : undefined;
  }

  async #next(): Promise<Uint8Array | undefined> {
    const rest = this.#rest;
    this.#rest = new Uint8Array();
    if (rest.length > 0) return rest;
    const next = await this.#chunks.next();
    return next.done === true ? undefined : next.value;
  }
}
