/** Takes the result of a synchronous zlib call that was made with the option `info`. */

interface ZlibInfo {
  readonly buffer: Buffer;
  readonly engine: { readonly bytesWritten: number };
}

/**
 * Only a full garbage collection frees a finished engine, and it refers to its output. Without that reference, the output
 * is freed by the next minor collection. The field is internal to Node; if it is renamed, only this saving is lost.
 */
export function zlibResult(info: unknown): { readonly output: Buffer; readonly inputBytes: number } {
  const { buffer, engine } = info as ZlibInfo;
  Reflect.set(engine, "_outBuffer", null);
  return { output: buffer, inputBytes: engine.bytesWritten };
}
