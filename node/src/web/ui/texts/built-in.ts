/** Reads the catalogs that come with the program. */
import { readFileSync } from "node:fs";

export function readBuiltIn(tag: "en" | "de"): string {
  return readFileSync(new URL(`./${tag}.arb`, import.meta.url), "utf8");
}
