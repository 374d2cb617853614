/** The output streams and abort signal that a command uses instead of accessing the process directly. */
export interface CommandIo {
  readonly stdout: CommandOutput;
  readonly stderr: CommandOutput;
  readonly signal: AbortSignal;
}

export interface CommandOutput {
  readonly isTTY?: boolean;
  write(text: string, done: (error?: Error | null) => void): boolean;
}

/** Resolves when the text is flushed, so that a slow reader applies backpressure instead of filling memory. */
export async function print(output: CommandOutput, text: string): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    output.write(text, (error) => (error === undefined || error === null ? resolve() : reject(error)));
  });
}
