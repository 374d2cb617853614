/** The error of the client. */

export interface ArchiveErrorFacts {
  /** The code of the archive's problem document, or `bad-options`, `unreachable`, `redirected` or `bad-response`. */
  readonly code: string;
  /** Absent if there was no response. */
  readonly status?: number | undefined;
  /** JSON pointer to the invalid part of the input. */
  readonly field?: string | undefined;
}

export class ArchiveError extends Error {
  override readonly name = "ArchiveError";
  readonly code: string;
  readonly status: number | undefined;
  readonly field: string | undefined;

  constructor(message: string, { code, status, field }: ArchiveErrorFacts, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.status = status;
    this.field = field;
  }
}
