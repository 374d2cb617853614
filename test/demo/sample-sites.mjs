/**
 * What visitors of the demo's library see, and the screenshots show: real sites at several dates. Each date is the
 * state of the site's documentation package in a Debian release. Node 20, no dependencies.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { CACHE } from "../cluster/cache-folder.mjs";
import { keyOf, once } from "../cluster/once.mjs";
import { PlainError } from "../run/steps.mjs";
import { captureFolder, warcinfo } from "./folder-capture.mjs";
import { unpackRelease } from "./release-packages.mjs";

const FOLDER = join(CACHE, "demo-sites");
const WORK = join(CACHE, "demo-sites-work");

/** The day of each release is the date of its captures. */
const RELEASES = {
  bullseye: "2021-08-14T09:00:00Z",
  bookworm: "2023-06-10T09:00:00Z",
  trixie: "2025-08-09T09:00:00Z",
};

/** By collection of federation.yaml. `folder` is below `/usr/share/doc`. The credits are in docs/internals/screenshots.md. */
const SITES = {
  python: [
    { url: "https://flask.palletsprojects.com/", package: "python-flask-doc", folder: "python-flask-doc/html" },
    { url: "https://docs.djangoproject.com/", package: "python-django-doc", folder: "python-django-doc/html" },
    { url: "https://docs.pytest.org/", package: "python-pytest-doc", folder: "python-pytest-doc/html" },
    { url: "https://requests.readthedocs.io/", package: "python-requests-doc", folder: "python-requests-doc/html" },
    { url: "https://www.sphinx-doc.org/", package: "sphinx-doc", folder: "sphinx-doc/html" },
    { url: "https://www.mkdocs.org/", package: "mkdocs-doc", folder: "mkdocs/html" },
  ],
  servers: [
    { url: "https://www.sqlite.org/", package: "sqlite3-doc", folder: "sqlite3" },
    { url: "https://httpd.apache.org/docs/2.4/", package: "apache2-doc", folder: "apache2-doc/manual", start: "en/" },
  ],
};

/** Styles, scripts and fonts that the sites link to. */
const THEMES = [
  "libjs-sphinxdoc",
  "libjs-jquery",
  "libjs-underscore",
  "libjs-bootstrap4",
  "fonts-font-awesome",
  "mkdocs",
];

/** @typedef {{collection: string, path: string}} SampleFile */

/** @returns {SampleFile[]} */
function cachedFiles() {
  const names = existsSync(FOLDER) ? readdirSync(FOLDER).sort() : [];
  return names.map((name) => ({ collection: name.split("-")[0], path: join(FOLDER, name) }));
}

/**
 * Makes one WARC file for each collection and release, once; they stay in the cache.
 *
 * @returns {Promise<SampleFile[]>}
 * @throws {PlainError} no release is available
 */
export async function sampleSites() {
  const key = keyOf([import.meta.url, import.meta.resolve("./folder-capture.mjs")].map((url) => fileURLToPath(url)));
  await once("demo-sites", key, captureReleases, {
    title: "sites of several years, from Debian's packages",
    expectedMs: 30_000,
    present: () => cachedFiles().length > 0,
  });
  return cachedFiles();
}

/** Debian removes old releases from its servers, so any one release is enough. */
async function captureReleases() {
  for (const folder of [FOLDER, WORK]) rmSync(folder, { recursive: true, force: true });
  mkdirSync(join(WORK, "files"), { recursive: true });
  const results = await Promise.allSettled(Object.keys(RELEASES).map(captureRelease));
  renameSync(join(WORK, "files"), FOLDER);
  rmSync(WORK, { recursive: true });
  const failures = results.filter(({ status }) => status === "rejected").map(({ reason }) => reason.message);
  if (failures.length === results.length) throw new PlainError(failures[0]);
  for (const failure of failures) process.stderr.write(`One date of the sites is left out: ${failure}\n`);
}

async function captureRelease(release) {
  const packages = Object.values(SITES).flatMap((sites) => sites.map((site) => site.package));
  const root = await unpackRelease(release, [...packages, ...THEMES], join(WORK, release));
  const date = RELEASES[release];
  const info = warcinfo(
    date,
    `Made from packages of Debian ${release}, not crawled. Addresses and dates are assigned.`,
  );
  for (const [collection, sites] of Object.entries(SITES)) {
    const records = sites.flatMap((site) =>
      captureFolder(root, { ...site, folder: `usr/share/doc/${site.folder}` }, date),
    );
    writeFileSync(join(WORK, "files", `${collection}-${date.slice(0, 4)}.warc.gz`), Buffer.concat([info, ...records]));
  }
}
