/** Parses switches as people type them: `true`, `yes`, `on`, and their opposites. Pure. */

/** @returns `undefined` if it is none of them */
export function parseBoolean(typed: string): boolean | undefined {
  const text = typed.trim().toLowerCase();
  if (["true", "yes", "on"].includes(text)) return true;
  return ["false", "no", "off"].includes(text) ? false : undefined;
}
