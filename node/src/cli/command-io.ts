/** How commands print. Text from an archive or a file is untrusted, so no control character reaches a terminal. */
import { EXIT_CODES } from "../contract/config/exit-codes.ts";
import { harmless, printable } from "./printable.ts";

export interface CommandOutput {
  readonly isTTY?: boolean;
  write(text: string, done: (error?: Error | null) => void): boolean;
}

export interface CommandIo {
  readonly stdout: CommandOutput;
  readonly stderr: CommandOutput;
  readonly signal: AbortSignal;
}

/**
 * What the `run` of a command gets. `show` and `say` end the line, print the notes to standard error, and resolve to
 * the exit code for success.
 */
export interface Io extends CommandIo {
  readonly json: boolean;
  /** Prints a result: the text, or with `--json` the data. */
  readonly show: (data: unknown, text?: string, ...notes: readonly Note[]) => Promise<number>;
  /** Prints what was done. With `--json`, it is the member `message`. */
  readonly say: (message: string, ...notes: readonly Note[]) => Promise<number>;
}

type Note = string | false | undefined;

export function processIo(json: boolean, signal: AbortSignal, stdout: CommandOutput = process.stdout): Io {
  const { stderr } = process;
  const show: Io["show"] = async (data, text = "", ...notes) => {
    await print(stdout, json ? jsonLine(data) : ended(text));
    for (const note of notes) if (note) warn(note);
    return EXIT_CODES.ok;
  };
  const say: Io["say"] = (message, ...notes) => show({ message: message.trimEnd() }, message, ...notes);
  return { stdout, stderr, signal, json, show, say };
}

/** `JSON.stringify` escapes only the first 32 control characters. */
export function jsonLine(value: unknown): string {
  const escaped = (sign: string) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `${JSON.stringify(value).replaceAll(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, escaped)}\n`;
}

/** Prints lines to standard error. */
export function warn(text: string): void {
  process.stderr.write(harmless(ended(text)));
}

/** Resolves when the text is flushed, so that a slow reader applies backpressure instead of filling memory. */
export function print(output: CommandOutput, text: string): Promise<void> {
  return write(output, harmless(text));
}

/** The same for the contents of a file, which stay exact unless they go to a terminal. */
export function printData(output: CommandOutput, text: string): Promise<void> {
  return write(output, output.isTTY === true ? harmless(text) : text);
}

/** Replaces the current line of a terminal; silent elsewhere. */
export function redrawLine(output: CommandOutput, text: string): void {
  if (output.isTTY === true) output.write(`\r\u001b[K${printable(text)}`, () => undefined);
}

const ended = (text: string): string => (text === "" || text.endsWith("\n") ? text : `${text}\n`);

function write(output: CommandOutput, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    output.write(text, (error) => (error === undefined || error === null ? resolve() : reject(error)));
  });
}
