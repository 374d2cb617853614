/** Looks up a field in the header of a record or of a recorded response. Pure. */

/** First field of that name, in any case. */
export function fieldOf(fields: readonly (readonly [name: string, value: string])[], name: string): string | undefined {
  for (const field of fields) {
    // Destructuring would take longer than the comparison.
    const key = field[0];
    if (key.length === name.length && key.toLowerCase() === name) return field[1];
  }
  return undefined;
}
