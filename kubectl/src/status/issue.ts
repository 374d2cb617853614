/** One entry of `kubectl archive status`. */
import type { KubeObject } from "../cluster.ts";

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
}

/** The two remedies that only refer to `why`, which leaves them out. */
export const whyStep = ({ metadata }: KubeObject): string =>
  `Run kubectl archive why ${metadata.name} -n ${metadata.namespace}.`;
export const overdueStep = ({ kind, metadata }: KubeObject): string =>
  `This takes too long. Run kubectl archive why ${kind.toLowerCase()}/${metadata.name} -n ${metadata.namespace}.`;
