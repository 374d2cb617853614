/** Reads what `statement-probe.mjs` has noted. */
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";

const PROBE = new URL("statement-probe.mjs", import.meta.url).href;
const SHOWN = { statements: 8, fromBytes: 200_000, characters: 300 };

interface Cost {
  readonly sql: string;
  readonly read: number;
  readonly written: number;
  readonly calls: number;
}

const fileIn = (folder: string): string => join(folder, "statements.jsonl");

export const profileOption = (folder: string): string => `--import=${PROBE}?file=${encodeURIComponent(fileIn(folder))}`;

/** A line for each of the most expensive statements since the last call. */
export async function takeProfile(folder: string): Promise<readonly string[]> {
  const lines = (await readFile(fileIn(folder), "utf8").catch(() => "")).split("\n").slice(0, -1);
  await rm(fileIn(folder), { force: true });
  const noted = Map.groupBy(
    lines.map((line) => JSON.parse(line) as Cost),
    ({ sql }) => sql,
  );
  const costs = Array.from(noted, ([sql, parts]): Cost => {
    const sum = (field: Exclude<keyof Cost, "sql">): number => parts.reduce((total, part) => total + part[field], 0);
    return { sql, read: sum("read"), written: sum("written"), calls: sum("calls") };
  });
  const size = ({ read, written }: Cost): number => read + written;
  const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);
  return costs
    .filter((cost) => size(cost) >= SHOWN.fromBytes)
    .sort((a, b) => size(b) - size(a))
    .slice(0, SHOWN.statements)
    .map(
      ({ sql, read, written, calls }) =>
        `  ${megabytes(read)} MB read, ${megabytes(written)} MB written, ${calls} times: ${sql.replace(/\s+/g, " ").slice(0, SHOWN.characters)}`,
    );
}
