/**
 * Reads the beginning of a stream, and returns it together with the complete stream.
 *
 * @param bytes - `first` has at least this many, unless the stream ends before
 */
export async function peek(
  stream: AsyncIterable<Uint8Array>,
  bytes: number,
): Promise<{ readonly first: Uint8Array; readonly whole: AsyncIterable<Uint8Array> }> {
  const chunks = stream[Symbol.asyncIterator]();
  let next = await chunks.next();
  let first: Uint8Array = next.done === true ? new Uint8Array(0) : next.value;
  while (first.length < bytes && next.done !== true) {
    // The source may write the next chunk into the same buffer.
    const before = Uint8Array.from(first);
    next = await chunks.next();
    first = next.done === true ? before : Buffer.concat([before, next.value]);
  }
  return { first, whole: prepend(first, chunks) };
}

/** A stream of which some bytes were read already. */
export async function* prepend(first: Uint8Array, rest: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  try {
    if (first.length > 0) yield first;
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value;
  } finally {
    await rest.return?.();
  }
}
