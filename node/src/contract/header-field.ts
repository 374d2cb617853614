/** Looks up a field in the header of a record or of a recorded response. Pure. */

/** First field of that name, in any case. */
export function fieldOf(fields: readonly (readonly [name: string, value: string])[], name: string): string | undefined {
  for (const [key, value] of fields) {
    if (key.length === name.length && key.toLowerCase() === name) return value;
  }
  return undefined;
}
