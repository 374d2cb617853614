/** Finds the mount of a path by its name alone, because any call on the path itself may hang. */
import { readFileSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";

const VALID_MS = 5_000;

interface Mount {
  readonly id: string;
  /** Ends with a slash. */
  readonly prefix: string;
}

let table: { readonly mounts: readonly Mount[]; readonly untilMs: number } | undefined;

/** An id that changes when the folder is mounted again. Without Linux's table of mounts, it is empty. */
export function mountOf(path: string): string {
  const nowMs = performance.now();
  if (table === undefined || nowMs > table.untilMs) table = { mounts: readMounts(), untilMs: nowMs + VALID_MS };
  const folder = `${isAbsolute(path) ? path : resolve(path)}/`;
  return table.mounts.findLast(({ prefix }) => folder.startsWith(prefix))?.id ?? "";
}

/** A mount comes after those that it covers. */
function readMounts(): readonly Mount[] {
  try {
    const lines = readFileSync("/proc/self/mountinfo", "utf8").trim().split("\n");
    return lines.map(parseMount).sort((one, other) => one.prefix.length - other.prefix.length);
  } catch {
    return [];
  }
}

function parseMount(line: string): Mount {
  const [id = "", _parent, _device, _root, escaped = ""] = line.split(" ");
  const point = escaped.replaceAll(/\\(\d{3})/g, (_all, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
  return { id, prefix: point === "/" ? point : `${point}/` };
}
