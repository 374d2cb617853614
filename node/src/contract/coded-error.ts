/**
 * Errors with a stable code and details whose type depends on the code. Each folder defines one error class in its
 * `errors.ts`. After `error instanceof PeerError`, checking `error.code` also narrows `error.details`.
 */

/** Base class of all coded errors, for code that distinguishes errors of several folders by `name` and `code`. */
export class CodedError extends Error {
  readonly code: string;
  readonly details: object;

  constructor(code: string, details: object, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.details = details;
  }

  /** The code of the HTTP API's response, if the kind of error declares one. */
  get httpProblem(): string | undefined {
    return undefined;
  }
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

interface ErrorOf<C, Details> extends CodedError {
  readonly code: C & string;
  readonly details: Details & object;
}

/** A union with one error type per code. `D` maps each code to its details. */
export type CodedErrorOf<D, C extends keyof D = keyof D> = { readonly [K in C]: ErrorOf<K, D[K]> }[C];

export interface ErrorKind<D> {
  new <C extends keyof D>(code: C, details: D[C], options?: ErrorOptions): CodedErrorOf<D, C>;
  /** What `instanceof` narrows to. */
  readonly prototype: CodedErrorOf<D>;
}

/** A message without a parameter has no details. */
type DetailsOf<D> = {
  readonly [C in keyof D]: unknown extends D[C] ? Readonly<Record<string, never>> : Readonly<D[C]>;
};

interface PlainError {
  readonly name: string;
  readonly code: string;
  readonly details: object;
  readonly message: string;
}

const KINDS = new Map<string, new (code: string, details: object) => CodedError>();

/**
 * Restores an error that another thread sent as plain data. An unknown class becomes a `CodedError` with the same
 * fields.
 */
export function codedErrorOf({ name, code, details, message }: PlainError): CodedError {
  const Kind = KINDS.get(name);
  return Kind === undefined ? Object.assign(new CodedError(code, details, message), { name }) : new Kind(code, details);
}

/**
 * @param messages - for each code, builds the message from the details. Its parameter declares their type.
 * @param httpProblems - for each code, the code of the HTTP API's response
 */
export function errorKind<D>(
  name: string,
  messages: { readonly [C in keyof D]: (details: D[C]) => string },
  httpProblems?: Readonly<Record<NoInfer<keyof D>, string>>,
): ErrorKind<DetailsOf<D>> {
  const kind = class extends CodedError {
    constructor(code: keyof D & string, details: D[keyof D & string] & object, options?: ErrorOptions) {
      super(code, details, messages[code](details), options);
    }

    override get httpProblem(): string | undefined {
      return httpProblems?.[this.code as keyof D];
    }
  };
  // Loggers read the name of the class, stack traces that of the prototype.
  Object.defineProperty(kind, "name", { value: name });
  Object.defineProperty(kind.prototype, "name", { value: name });
  KINDS.set(name, kind as unknown as new (code: string, details: object) => CodedError);
  return kind as unknown as ErrorKind<DetailsOf<D>>;
}
