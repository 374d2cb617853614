/** Explains why Redis cannot be used and how to fix it. Pure. */

/** Error messages of Redis, TLS or the network, each with the next step. The first match applies. */
const NEXT_STEPS: readonly (readonly [message: RegExp, next: string])[] = [
  [/\b(WRONGPASS|NOAUTH)\b/, "correct the user and the password in its URL"],
  [/NOPERM.*cluster/i, "allow its user the command CLUSTER SLOTS"],
  [/^NOPERM/, "let its user SET and GET keys that begin with archivestream:"],
  [/^OOM/, "give it more memory"],
  [/^MOVED/, "begin its URL with rediss+cluster://"],
  [/^READONLY/, "name the server that accepts writes, or its sentinels with rediss+sentinel://"],
  [/certificate|altname/i, "name the CA that signed its certificate, and a host that is in the certificate"],
];
const ANY_OTHER = "check that it is running, and that this node may connect to it";

export function redisProblem(error: unknown): string {
  const message = messageOf(error);
  const [, next = ANY_OTHER] = NEXT_STEPS.find(([pattern]) => pattern.test(message)) ?? [];
  return `${message}; ${next}`;
}

/** Connections to a name with several addresses fail with one error for each and no message of their own. */
function messageOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === "") return error.errors.map(messageOf).join(", ");
  // The client of a cluster wraps the error of the last server that it tried.
  if (error instanceof Error && "lastNodeError" in error && error.lastNodeError) return messageOf(error.lastNodeError);
  return error instanceof Error ? error.message : String(error);
}
