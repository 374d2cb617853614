/** The host of a typed URL or host. Anything else is returned as it is, and refused when it is saved. */
export function typedHost(typed: string): string {
  const text = typed.trim();
  return URL.parse(text.includes("://") ? text : `http://${text}`)?.host || text;
}
