/** Third-party notices of a bundle: the packages in it and their licences. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT } from "./build-once.mjs";

export const NOTICES = "THIRD-PARTY-LICENSES.txt";
const PACKAGE = /^(.*\/node_modules\/(?:@[^/]+\/)?[^/]+)\//;
const LICENCE_FILE = /^(?:licen[cs]e|copying|notice)/i;
/** An entry of `FILE.LICENSE`, in which Playwright lists the packages that are inlined into FILE. */
const INLINED = /^%% (\S+)@(\S+) NOTICES AND INFORMATION BEGIN HERE\n=+\n(.*?)\n=+\nEND OF /gms;
/** Code that these packages contain without its licence text. The texts are in `licence-texts`. */
const VENDORED = {
  "@embedpdf/pdfium": ["pdfium-libraries"],
  "@firecrawl/anydoc-wasm": ["rust-crates"],
  "playwright-core": ["extract-zip", "pixelmatch", "proper-lockfile"],
};
/** For packages that only name their licence. */
const STANDARD_TEXTS = { MIT: "build/licence-texts/MIT.txt", "Apache-2.0": "LICENSE" };

/** @type {(...path: string[]) => string} */
const read = (...path) => readFileSync(join(...path), "utf8").trim();
/** @type {(name: string, version: string, licence: string, text: string) => string} */
const notice = (name, version, licence, text) => `${"-".repeat(80)}\n${name} ${version} (${licence})\n\n${text}\n`;

/**
 * @param {readonly string[]} paths of all files and folders in the bundle
 * @throws {Error} the licence text of a package is unknown
 */
export function noticesOf(paths) {
  /** @type {Map<string, string[]>} */
  const packages = new Map();
  for (const path of new Set(paths.toSorted())) {
    const [, folder] = PACKAGE.exec(path) ?? [];
    if (folder !== undefined) packages.set(folder, [...(packages.get(folder) ?? []), path]);
  }
  const notices = [...packages].flatMap(([folder, used]) => [noticeOf(folder, used), ...used.flatMap(inlinedNotices)]);
  if (notices.length === 0) return "No package of others is part of this code.\n";
  return `This code contains the following packages.\n\n${[...new Set(notices)].sort().join("\n")}`;
}

/** @type {(folder: string, used: readonly string[]) => string} */
function noticeOf(folder, used) {
  const { name, version, license, author } = JSON.parse(read(folder, "package.json"));
  if (typeof license !== "string") throw new Error(`${name} declares no licence`);
  // Parts of a package can have licences of their own.
  const folders = new Set([folder, ...used.map((path) => (statSync(path).isDirectory() ? path : dirname(path)))]);
  const texts = [...folders].flatMap((one) =>
    readdirSync(one)
      .filter((file) => LICENCE_FILE.test(file))
      .map((file) => read(one, file)),
  );
  if (texts.length === 0) {
    if (!(license in STANDARD_TEXTS))
      throw new Error(`${name} has no licence text: add that of ${license} to build/licences.mjs`);
    texts.push(`Copyright ${author?.name ?? author ?? `the authors of ${name}`}`, read(ROOT, STANDARD_TEXTS[license]));
  }
  for (const part of VENDORED[name] ?? [])
    texts.push(`${name} contains code of ${part}:`, read(ROOT, `build/licence-texts/${part}.txt`));
  return notice(name, version, license, texts.join("\n\n"));
}

/** @type {(path: string) => string[]} */
function inlinedNotices(path) {
  if (!existsSync(`${path}.LICENSE`)) return [];
  const entries = [...read(`${path}.LICENSE`).matchAll(INLINED)];
  if (entries.length === 0) throw new Error(`${path}.LICENSE has a format that build/licences.mjs does not know`);
  // The list has the texts of the licences, but not their SPDX names.
  return entries.map(([, name, version, text]) => notice(name, version, "NOASSERTION", text.trim()));
}
