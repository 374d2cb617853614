/** Removes from the output of commands what differs between runs, and compares it with a record. Pure. */

export interface Output {
  readonly command: string;
  readonly exitCode: number;
  /** Standard output, if it is not JSON. */
  readonly text?: readonly string[];
  /** Standard output, if it is one JSON document or JSON Lines. */
  readonly json?: readonly unknown[];
}

/** Times before 2026 come from the scenario's file, and stay. */
const VARYING: readonly (readonly [RegExp, string])[] = [
  [/\b20(?:2[6-9]|[3-9]\d)-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?Z?)?/g, "<time>"],
  [/\b20(?:2[6-9]|[3-9]\d)\d{10}(?!\d)/g, "<time>"],
  [/\b(localhost|127\.0\.0\.1):\d+/g, "$1:<port>"],
];
/** Members with numbers that depend on the clock. */
const MEASURED = /(?:Ms|_ms|At)$/;

/** @param names - the placeholder for each id, secret and path of this run */
export function outputOf(
  command: string,
  { exitCode, stdout }: { readonly exitCode: number; readonly stdout: string },
  names: ReadonlyMap<string, string>,
): Output {
  let text = stdout.trimEnd();
  for (const [name, value] of names) text = text.replaceAll(value, name);
  for (const [pattern, name] of VARYING) text = text.replaceAll(pattern, name);
  if (text === "") return { command, exitCode };
  const lines = text.split("\n");
  const json = parsed([text]) ?? parsed(lines);
  if (json !== undefined) return { command, exitCode, json };
  // The widths of columns depend on what was replaced.
  return { command, exitCode, text: lines.map((line) => line.replaceAll(/(?<=\S) {2,}/g, "  ")) };
}

function parsed(documents: readonly string[]): readonly unknown[] | undefined {
  const steady = (key: string, value: unknown): unknown =>
    typeof value === "number" && MEASURED.test(key) ? "<number>" : value;
  try {
    return documents.map((document): unknown => JSON.parse(document, steady));
  } catch {
    return undefined;
  }
}

/**
 * The present output without what a later version may add: members of JSON objects, columns at the end of tables, and the
 * error of a failed command with `--json`.
 */
export function withoutAdditions(present: Output, recorded: Output): Output {
  const { json, text, ...rest } = present;
  const wasSilentFailure = recorded.exitCode !== 0 && recorded.json === undefined && recorded.text === undefined;
  if (wasSilentFailure && json !== undefined && recorded.command.endsWith(" --json")) return rest;
  return {
    ...present,
    ...(json && { json: recordedMembers(json, recorded.json) as readonly unknown[] }),
    ...(text && { text: recordedColumns(text, recorded.text ?? []) }),
  };
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

function recordedMembers(present: unknown, recorded: unknown): unknown {
  if (Array.isArray(present) && Array.isArray(recorded))
    return present.map((item, at) => recordedMembers(item, recorded[at]));
  if (!isObject(present) || !isObject(recorded)) return present;
  const kept = Object.keys(present).filter((key) => Object.hasOwn(recorded, key));
  return Object.fromEntries(kept.map((key) => [key, recordedMembers(present[key], recorded[key])]));
}

const TABLE_HEAD = /^[A-Z][A-Z -]* {2}[A-Z][A-Z -]*$/;

/** A table ends at an empty line. */
function recordedColumns(present: readonly string[], recorded: readonly string[]): readonly string[] {
  let isWider = false;
  return present.map((line, at) => {
    const before = recorded[at] ?? "";
    const isLonger = line.startsWith(`${before}  `);
    if (before === "" || TABLE_HEAD.test(before)) isWider = before !== "" && isLonger;
    return isWider && isLonger ? before : line;
  });
}
