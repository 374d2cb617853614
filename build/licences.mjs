/** Third-party notices of a bundle: the packages in it and their licences. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const NOTICES = "THIRD-PARTY-LICENSES.txt";
const PACKAGE = /^(.*\/node_modules\/((?:@[^/]+\/)?[^/]+))\//;
const LICENCE_FILE = /^(?:licen[cs]e|copying|notice)/i;

/** @param {readonly string[]} paths of everything in the bundle */
export function noticesOf(paths) {
  const folders = new Map(
    paths.flatMap((path) => {
      const [, folder, name] = PACKAGE.exec(path) ?? [];
      return folder === undefined ? [] : [[folder, name]];
    }),
  );
  const notices = [...folders].sort(([, a], [, b]) => (a < b ? -1 : 1)).map(([folder]) => noticeOf(folder));
  if (notices.length === 0) return "No package of others is part of this code.\n";
  return `This code contains the following packages.\n\n${notices.join("\n")}`;
}

function noticeOf(folder) {
  const { name, version, license, author } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  if (typeof license !== "string") throw new Error(`${name} declares no licence`);
  const files = readdirSync(folder).filter((file) => LICENCE_FILE.test(file));
  const texts = files.map((file) => readFileSync(join(folder, file), "utf8").trim());
  const by = typeof author === "string" ? author : author?.name;
  const whole = texts.length > 0 ? texts.join("\n\n") : `Licence: ${license}${by === undefined ? "" : `, by ${by}`}`;
  return `${"-".repeat(80)}\n${name} ${version} (${license})\n\n${whole}\n`;
}
