/**
 * The pages of a group's members call each collection by its title. Stored names begin with `stored`, and may be
 * visible only in addresses, as code, and where they must be typed.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseInvitation } from "../../../node/src/contract/identity/invitation.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let archives: Readonly<Record<"library" | "museum" | "city", MirrorArchive>>;
const SEARCH = "/search?q=year:1000-9999&collapse=none";
/** The audit log records what was stored. */
const NOT_WALKED = /^\/(?:api\/|language|logout|changes|search\.|_feed)|id_\//;

type Open = (path: string) => Promise<string>;
const asStaff =
  (at: MirrorArchive): Open =>
  async (path) =>
    (await (await at.user()).get(path)).text;
const asReader =
  ({ node }: MirrorArchive): Open =>
  async (path) => {
    await using client = nodeClient(node.url, { ca: node.caPem });
    return (await client.call(path)).text;
  };
const copyOf = (name: string): string => `${name}-${archives.library.id.slice(0, 8)}`;

async function add(at: MirrorArchive, name: string, title: string, access: "Public" | "Private", pages: number) {
  const file = sampleFile({ name: `site${pages}`, pages });
  await at.place.ask("collection-add", { name, access });
  await at.place.ask("collection-describe", { name, title });
  await at.upload(name, file);
  await at.api.searchable(file.sha256, name);
  return file;
}

beforeAll(async () => {
  archives = await MirrorArchive.startApart(cleanUp, ["library", "museum", "city"]);
  const { library, museum, city } = archives;
  for (const [name, at] of Object.entries(archives)) await at.place.command("appearance", "set", "--name", name);
  await formGroup([museum, library, city], { graceSeconds: 20 });
  await city.place.ask("group-set", { name: GROUP, space: 1 });
  const file = await add(library, "storedtown", "Life in Ferndale", "Public", 3);
  await add(library, "storeddiaries", "Secret Diaries", "Private", 1);
  await add(city, "storedtown", "Council", "Public", 2);
  for (const name of ["storedtown", "storeddiaries"])
    await library.place.ask("collection-set", { name, fields: { group: GROUP, minCopies: "2" } });
  await untilGroup(library, { collections: [{ verifiedCopies: 2 }, { verifiedCopies: 2 }] });
  await museum.api.searchable(file.sha256, copyOf("storedtown"));
}, 240_000);
afterAll(() => cleanUp.disposeAsync());

/** Opens one page of each kind for each collection. @returns the visible texts and labels that match */
async function walk(open: Open, unwanted = /stored(?:town|diaries)|<!--|\[object/): Promise<readonly string[]> {
  const paths = new Map(["/", "/manage", SEARCH].map((path) => [path, path]));
  const found = new Set<string>();
  for (const path of paths.values()) {
    const page = await open(path);
    if (!page.startsWith("<!doctype html>")) continue;
    for (const [, href = ""] of page.matchAll(/<a [^>]*?href="(\/[^"#]*)/g)) {
      const link = href.replaceAll("&amp;", "&");
      const kind = `${link.replace(/\?.*|https?:.*|\d+/g, "")} ${/stored[-\w]*/.exec(link)?.[0]}`;
      if (!paths.has(kind) && !NOT_WALKED.test(link)) paths.set(kind, link);
    }
    const shown = page.replace(
      /<(script|style|code|pre|textarea)\b.*?<\/\1>|To confirm, type \S+”|https?:\/\/[^\s<"]+/gs,
      "",
    );
    const texts = [...shown.split(/<[^!>]*>/), ...(shown.match(/ (?:aria-label|title)="[^"]*"/g) ?? [])];
    for (const text of texts.filter((one) => unwanted.test(one))) found.add(`${path}: ${text.trim()}`);
  }
  expect(paths.size).toBeGreaterThan(10);
  return [...found];
}

async function facetsAt(at: MirrorArchive): Promise<ReadonlyMap<string, string>> {
  const list = /<ul aria-labelledby="facet-collection">.*?<\/ul>/s.exec(await asReader(at)(SEARCH))?.[0] ?? "";
  const links = list.matchAll(/href="([^"]*)"[^>]*>(.*?)<\/a>/g);
  return new Map(
    Array.from(links, ([, path = "", text = ""]) => [text.replace(/<[^>]*>/g, ""), path.replaceAll("&amp;", "&")]),
  );
}

/** Each value also finds as many pages as it counts, which are labelled like it. */
async function expectFacets(at: MirrorArchive, expected: Readonly<Record<string, number>>): Promise<void> {
  const labels = Object.entries(expected).map((entry) => entry.join(" "));
  await expect.poll(async () => [...(await facetsAt(at)).keys()], { timeout: 60_000, interval: 1_000 }).toEqual(labels);
  const facets = await facetsAt(at);
  for (const [title, count] of Object.entries(expected)) {
    const page = await asReader(at)(facets.get(`${title} ${count}`) ?? "");
    expect(page).toContain(`Remove filter in ${title}"`);
    const hits = page.split('<p class="snippet">').slice(1);
    expect(hits.map((hit) => hit.includes(`in ${title}`))).toEqual(Array(count).fill(true));
  }
}

test("a search counts copies as one collection, and namesakes as two", async () => {
  await expectFacets(archives.library, { "Life in Ferndale": 3, "Council (city)": 2 });
  await expectFacets(archives.city, { "Life in Ferndale (library)": 3, Council: 2 });
});

test.each(["library", "museum", "city"] as const)("the pages of the %s show no stored name", async (name) => {
  expect(await walk(asStaff(archives[name]))).toEqual([]);
});

test("readers, peers and invitations get no title of a private collection", async () => {
  const { library, museum } = archives;
  expect(await walk(asReader(museum), /stored(?:town|diaries)|Secret Diaries/)).toEqual([]);
  const collections = ["storeddiaries", copyOf("storeddiaries")];
  for (const at of [library, museum]) {
    for (const name of collections)
      expect(await asReader(at)(`${SEARCH}&collection=${name}`)).not.toContain("Secret Diaries");
    const query = { query: "year:1000-9999", origins: true, filters: { collections } };
    expect((await at.api.send("POST", "/api/v1/federation/search", query)).json).toMatchObject({ origins: [] });
  }
  const { text } = await library.place.ask("peer-invite", { offers: ["storedtown", "storeddiaries"] });
  const invitation = JSON.stringify(parseInvitation(text));
  expect(invitation.match(/Life in Ferndale|Secret Diaries/g)).toEqual(["Life in Ferndale", "Life in Ferndale"]);
});

test("the overview counts the collections of the list", async () => {
  const open = asStaff(archives.museum);
  const listed = (await open("/_collections")).split('<li class="item">').length - 1;
  const figures = /<dl class="key-figures">.*?<\/dl>/s.exec(await open("/manage"))?.[0].replace(/<[^>]*>/g, "");
  expect(figures).toContain(`Collections${listed}Captures0`);
});

test("the titles stay during and after a handover", async () => {
  const { library, museum } = archives;
  await library.place.ask("group-hand-over", { name: GROUP, collection: "storeddiaries", member: museum.id });
  await untilGroup(museum, { handovers: [{ state: "offered" }] });
  expect.soft(await walk(asStaff(museum))).toEqual([]);
  await museum.place.ask("group-accept", { name: GROUP, mirror: copyOf("storeddiaries") });
  await library.until("the mirror", async () =>
    (await library.place.ask("mirror-list", {})).some(({ status }) => status.state === "Following"),
  );
  expect(await walk(asStaff(library))).toEqual([]);
});

test("a collection keeps its name and its filter when its owner is lost, and after its adoption", async () => {
  const { library, museum, city } = archives;
  await untilGroup(museum, { collections: [{ verifiedCopies: 2 }, { verifiedCopies: 2 }] });
  await library.stop();
  await untilMember(museum, library, { health: "lost" });
  await expectFacets(city, { "Life in Ferndale (library)": 3, Council: 2 });
  expect(await walk(asStaff(museum))).toEqual([]);

  await museum.place.ask("group-adopt", { name: GROUP, member: library.id });
  await expectFacets(city, { "Life in Ferndale (museum)": 3, Council: 2 });
  expect(await walk(asStaff(museum))).toEqual([]);
});
