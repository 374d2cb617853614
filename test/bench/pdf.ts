/** Reads real PDFs with this version and with the last release that used PDF.js, and compares their speed and words. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
import { PdfDocument } from "../../node/src/search/documents/pdf-document.ts";
import { readDocument } from "../../node/src/search/documents/read-document.ts";
import { DEFAULT_CAPS } from "../../node/src/search/text/extraction-caps.ts";
import { releasedFolder } from "../../tools/cluster/released-program.mjs";
import { debianFolder } from "./corpus/originals.ts";
import { table } from "./table.ts";

const ALL = /\.pdf(?:\.gz)?$/;
/** Each with its Debian packages, and the files in them. */
const SETS: readonly (readonly [string, readonly string[], RegExp])[] = [
  ["papers with figures", ["r-cran-sandwich", "r-cran-vegan", "r-cran-zoo"], ALL],
  ["English manuals", ["r-doc-pdf"], /manual\/R-\w+\.pdf$/],
  ["a booklet in ten languages", ["debian-history"], ALL],
  ["Russian, Vietnamese", ["maint-guide-ru", "maint-guide-vi"], ALL],
  ["Chinese, Japanese", ["debian-reference-zh-cn", "debian-reference-ja"], /share\/debian-reference\/.*\.pdf$/],
  ["Marathi, Thai", ["texlive-lang-other"], /\/(?:latex-mr|marathi|thaispec)\.pdf$/],
  ["Arabic, Persian", ["texlive-lang-arabic"], /\/(?:lshort|arabic-book|sexam_wexam_doc_ar)\.pdf$/],
  ["Arabic in 8-bit TeX fonts", ["texlive-lang-arabic"], /\/samplebook\.pdf$/],
];
const WORD = /[\u3040-\u9fff]|(?:(?![\u3040-\u9fff])[\p{L}\p{M}]){3,}/gu;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

async function filesOf(packages: readonly string[], pattern: RegExp): Promise<Buffer[]> {
  const folders: string[] = [];
  for (const name of packages) folders.push(await debianFolder(name));
  return folders
    .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => pattern.test(path))
    .map((path) => (path.endsWith(".gz") ? gunzipSync(readFileSync(path)) : readFileSync(path)));
}

async function measure(read: typeof readDocument, files: readonly Buffer[]) {
  const start = process.cpuUsage();
  const bodies: string[] = [];
  for (const file of files)
    bodies.push((await read(new Uint8Array(file), { ...DEFAULT_CAPS, isLate: () => false })).body);
  const { user, system } = process.cpuUsage(start);
  const words = bodies.flatMap((body, at) =>
    (body.normalize("NFKC").toLowerCase().match(WORD) ?? []).map((word) => at + word),
  );
  return { seconds: (user + system) / 1e6, words: new Set(words) };
}

const pagesOf = (file: Buffer): number =>
  new PdfDocument({ sizeBytes: file.length, read: (into, at) => file.copy(into, 0, at) }).pageCount;

export async function run(): Promise<void> {
  const sets = [];
  for (const [name, packages, pattern] of SETS) {
    const files = await filesOf(packages, pattern);
    sets.push({ name, files, now: await measure(readDocument, files) });
  }
  // Only now, because PDF.js replaces built-in functions with slower ones.
  const path = join(await releasedFolder("39c6209b"), "node/src/search/documents/read-document.ts");
  const released = (await import(pathToFileURL(path).href)) as { readonly readDocument: typeof readDocument };
  const results = [];
  for (const set of sets)
    results.push({
      ...set,
      pages: sum(set.files.map(pagesOf)),
      before: await measure(released.readDocument, set.files),
    });
  const groups = [...results.map((one) => [one.name, [one]] as const), ["all", results] as const];
  const rows = groups.map(([name, group]) => {
    const total = (of: (one: (typeof group)[number]) => number): number => sum(group.map(of));
    const pages = total((one) => one.pages);
    const [before, now] = [total((one) => one.before.seconds), total((one) => one.now.seconds)];
    const same =
      total((one) => [...one.before.words].filter((word) => one.now.words.has(word)).length) /
      total((one) => one.before.words.size);
    return [name, total((one) => one.files.length), pages, pages / before, pages / now, before / now, 100 * same];
  });
  console.log(table(["PDFs", "files", "pages", "PDF.js, pages/s", "PDFium, pages/s", "ratio", "same words, %"], rows));
}
