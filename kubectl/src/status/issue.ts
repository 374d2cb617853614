/** One entry of `kubectl archive status`. */

/** The most severe first. */
export const SEVERITIES = ["Problem", "Warning", "Waiting"] as const;
export type Severity = (typeof SEVERITIES)[number];

export interface Issue {
  readonly severity: Severity;
  /** The type of the condition, if one reports it. */
  readonly condition?: string;
  readonly reason: string;
  readonly message: string;
  readonly remedy: string | undefined;
  /** The remedy only says to run `kubectl archive why`. */
  readonly refersToWhy?: boolean;
}
