/** How a response says that it is not quite the capture that was asked for. Pure. */

export const SUBSTITUTE_HEADER = "archive-substitute";

export interface Substitution {
  /**
   * The capture that would have been chosen. `unreadable`: its file or its original is lost, damaged or out of reach.
   * `variant`: a reader asked for its exact time, but it was the response to a script.
   */
  readonly insteadOf?: { readonly reason: "unreadable" | "variant"; readonly timestamp: string } | undefined;
  /** Set if the choice depended on the request's headers. `other`: it was recorded for others, and none for these. */
  readonly variant?: "requested" | "other" | undefined;
}

/** The value of the header; `undefined` if there is nothing to say. */
export function substitutionText({ insteadOf, variant }: Substitution): string | undefined {
  const ofRequest = variant === "other" ? "other-request" : undefined;
  if (insteadOf === undefined) return ofRequest;
  return `${insteadOf.reason}=${insteadOf.timestamp}${ofRequest === undefined ? "" : `, ${ofRequest}`}`;
}

/** @param headers - of a response of an archive, with names in lower case */
export function substitutionIn(headers: Readonly<Record<string, string | undefined>>): Substitution {
  const text = headers[SUBSTITUTE_HEADER] ?? "";
  const [, reason, timestamp = ""] = /^(unreadable|variant)=(\d{14})\b/.exec(text) ?? [];
  const variant = /\baccept(?:,|$)/i.test(headers["vary"] ?? "") ? "requested" : undefined;
  return {
    insteadOf: reason === "unreadable" || reason === "variant" ? { reason, timestamp } : undefined,
    variant: text.endsWith("other-request") ? "other" : variant,
  };
}
