/**
 * Collects what readers and staff see of a site, so that a test can compare it at two times. It leaves out file identifiers,
 * offsets, the time of the request, scores, which follow from the total of pages, and the rows about one page that is to be erased.
 */
import { expect } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

export interface SeenSite {
  readonly collection: string;
  /** The address of the site, and of those of its pages that are looked at one by one. */
  readonly site: string;
  readonly pages: readonly string[];
  readonly erased: string;
  /** A word that all of them have. */
  readonly word: string;
}

/** By the name of a list, page or report. */
export type VisibleState = Readonly<Record<string, string>>;

const textOf = (page: string): string =>
  (/<main.*<\/main>/s.exec(page)?.[0] ?? page).replace(/<[^>]*>/g, "\n").replace(/\s*\n\s*/g, "\n");

const withoutIdentifiers = (text: string): string =>
  text
    .replace(/\b[0-9a-f]{64}\b/g, "HASH")
    .replace(/"(offset|score|took_ms|tookMs|snapshot|created)": ?("[^"]*"|[\d.]+)/g, '"$1"')
    .replace(/http:\/\/localhost:\d+/g, "");

/** Notes what requests show, each under its name. */
async function observerAt(archive: MirrorArchive, { erased }: SeenSite) {
  const { place, api, node } = archive;
  const staff = await logIn({ ...node, loginLink: undefined });
  const state: Record<string, string> = {};
  const isOfErased = (line: string) => line.startsWith("{") && new RegExp(`"url": ?"${erased}"`).test(line);
  const note = (name: string, value: unknown): void => {
    const lines = (typeof value === "string" ? value : JSON.stringify(value)).split("\n");
    state[name] = withoutIdentifiers(lines.filter((line) => !isOfErased(line)).join("\n"));
  };
  const get = async (path: string): Promise<string> => {
    const { status, text } = await api.get(path);
    expect(status, path).toBe(200);
    note(path, text);
    return text;
  };
  const open = async (path: string): Promise<void> => {
    // The calendar measures the changes of a page in the background.
    const { status, text } = await archive.until(path, async () => {
      const page = await staff.get(path);
      return !page.text.includes("not measured yet") && page;
    });
    expect.soft(status, path).toBe(200);
    note(path, textOf(text.replace(/<(tr|li)>.*?<\/\1>/gs, (row) => (row.includes(erased) ? "" : row))));
  };
  const read = async (name: string, id: string): Promise<void> => {
    const next = () => place.ask("export-read", { id });
    const parts: string[] = [];
    for (let part = await next(); part !== null; part = await next()) parts.push(part);
    note(name, parts.join(""));
  };
  return { place, api, state, note, get, open, read };
}
type Observer = Awaited<ReturnType<typeof observerAt>>;

async function lookAtPage({ place, note, get, open }: Observer, collection: string, url: string): Promise<void> {
  const listed = await get(`/${collection}/cdx?url=${url}&output=json`);
  const times = [...listed.matchAll(/"timestamp": ?"(\d+)"/g)].map(([, time = ""]) => time);
  const [first = "", last = ""] = [times[0], times.at(-1)];
  for (const path of [`/${collection}/timemap/link/${url}`, `/timemap/json/${url}`, `/_feed?url=${url}`])
    await get(path);
  for (const time of times) await get(`/${collection}/${time}id_/${url}`);
  for (const time of [first, last]) {
    note(`evidence ${time} ${url}`, await place.ask("evidence-show", { collection, url, time }));
    note(`citation ${time} ${url}`, (await place.ask("cite", { collection, url, time })).link);
  }
  await open(`/${collection}/*/${url}`);
  await open(`/_compare?collection=${collection}&url=${url}&before=${first}&after=${last}`);
}

async function lookAtCollection(observer: Observer, { collection, site, word }: SeenSite): Promise<void> {
  const { place, api, note, get, open, read } = observer;
  await get(`/${collection}/cdx?url=${site}*&output=json`);
  await get(`/_feed?q=${word}&collection=${collection}`);
  for (const path of ["/", `/${collection}/`, `/${collection}/*/${site}*`, `/search?q=${word}&scope=local`])
    await open(path);
  await open(`/charts?collection=${collection}`);
  await open(`/_site?collection=${collection}&host=${new URL(site).host}`);
  for (const collapse of ["similar", "none"] as const)
    note(`search ${collapse}`, await place.ask("search", { q: word, collapse, scope: "local", offset: 0, limit: 100 }));
  for (const rows of ["captures", "texts", "links"] as const)
    await read(`export ${rows}`, await place.ask("export-start", { rows, collections: [collection] }));
  // Otherwise its last line names peers, and which of them are asked varies.
  const search = { rows: "texts", collections: [collection], q: word, scope: "local" } as const;
  await read("export search", await place.ask("export-start", search));
  note("site-list", await place.ask("site-list", { collection, offset: 0, limit: 10 }));
  note("package", await packageAt(api, collection));
}

/** How many files the WACZ export has, or why it is refused. */
async function packageAt(api: MirrorArchive["api"], collection: string): Promise<string> {
  const { status, text } = await api.get(`/api/v1/collections/${collection}/wacz`);
  return status === 200 ? `${new Set(text.match(/archive\/[0-9a-f]{64}/g)).size} files` : "refused";
}

async function lookAtReports(
  { place, note, open }: Observer,
  { collection, site }: SeenSite,
  id: string,
): Promise<void> {
  for (const name of ["site-table", "hollow-revisit-list", "omission-list"] as const)
    note(name, await place.ask(name, { collection }));
  note("site-state", await place.ask("site-state", { collection, address: site }));
  for (const period of [{}, { from: "2027-01-05", to: "2027-01-14" }]) {
    const { copies, ...report } = await place.ask("site-report", { collection, ...period });
    note("to" in period ? "site-report of ten days" : "site-report", report);
    note("copies", copies);
  }
  note("crawl-status", await place.ask("crawl-status", { id }));
  for (const path of ["/crawl", "/crawls/runs", "/crawls/seeds"]) await open(`${path}?id=${id}`);
}

/** @param crawl - the id of a crawl of the site, if the archive is the owner, which has its reports */
export async function visibleState(archive: MirrorArchive, seen: SeenSite, crawl?: string): Promise<VisibleState> {
  const observer = await observerAt(archive, seen);
  for (const url of seen.pages) await lookAtPage(observer, seen.collection, url);
  await lookAtCollection(observer, seen);
  if (crawl !== undefined) await lookAtReports(observer, seen, crawl);
  return observer.state;
}
