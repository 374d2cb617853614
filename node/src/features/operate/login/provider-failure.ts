/** Describes a failed exchange with an OpenID provider for the log. Pure. */

const MAX_CAUSES = 4;
const MAX_CHARS = 1_000;

/** The library's errors also hold responses, codes and claims, which must not be logged. */
export function describeFailure(failure: unknown): string {
  const parts: unknown[] = [];
  let next = failure;
  for (let depth = 0; depth < MAX_CAUSES && next instanceof Error; depth += 1) {
    const { error, error_description: description, status } = next as Error & Readonly<Record<string, unknown>>;
    parts.push(next.message, status, error, description);
    next = next.cause;
  }
  const texts = parts.filter((part) => typeof part === "string" || typeof part === "number");
  return texts.join(": ").slice(0, MAX_CHARS);
}
