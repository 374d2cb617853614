/** Reads from the environment which parts of a bench to run. */

/** The items that a variable lists, separated by commas. Unset: all. `none`: none. */
export function selected<Item extends string>(variable: string, all: readonly Item[]): readonly Item[] {
  const wanted = process.env[variable]?.split(",").filter((name) => name !== "none") ?? all;
  const unknown = wanted.filter((name) => !all.some((item) => item === name));
  if (unknown.length > 0) throw new Error(`${variable}: unknown ${unknown.join(", ")}. Choose from ${all.join(", ")}.`);
  return all.filter((item) => wanted.includes(item));
}
