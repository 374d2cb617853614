/** One entry of `kubectl archive status`. */

export type Severity = "Problem" | "Warning" | "Waiting";

export interface Issue {
  readonly severity: Severity;
  /** The type of the condition, if one reports it. */
  readonly condition?: string;
  readonly reason: string;
  readonly message: string;
  readonly remedy: string | undefined;
}
