/** What anonymous readers of a member get from a group: lists without unlisted collections, and citations. */
import { createHash } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const cleanUp = new AsyncDisposableStack();
const TIME = "20100101000000";
let owner: MirrorArchive;
let holder: MirrorArchive;

beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startApart(cleanUp, ["owner", "holder"]));
  await formGroup([owner, holder]);
}, 120_000);
afterAll(() => cleanUp.disposeAsync());

async function read({ node }: MirrorArchive, path: string) {
  await using client = nodeClient(node.url, { ca: node.caPem });
  return await client.call(path);
}

test("no list names an unlisted collection, whose pages are found and read, but not indexed", async () => {
  const [file, local] = [sampleFile({ name: "news", pages: 2 }), `news-${owner.id.slice(0, 8)}`];
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", file);
  await owner.place.ask("collection-set", { name: "news", fields: { group: GROUP, minCopies: "2" } });
  await holder.untilShown(local, file.urls[0]);
  await holder.api.searchable(file.sha256, local);
  await holder.place.command("appearance", "set", "--search-engines", "All");
  const facetsAt = async (at: MirrorArchive, more = "") => {
    const { json } = await read(at, `/api/v1/search?q=${file.word}${more}`);
    expect(json).toMatchObject({ total: 2 });
    return JSON.stringify((json as { facets: unknown }).facets);
  };
  const lists = async () => {
    const paths = ["/", "/api/v1/collections", "/robots.txt", "/wasapi/v1/webdata"];
    const texts = await Promise.all(paths.map(async (path) => (await read(holder, path)).text));
    const asPeer = await holder.api.send("POST", "/api/v1/federation/search", { query: file.word, features: true });
    const { levels } = asPeer.json as { levels: unknown };
    return [...texts, await facetsAt(holder, "&scope=local"), JSON.stringify(levels)].map((one) => one.includes(local));
  };
  const robotTag = async () => (await read(holder, `/${local}/`)).headers["x-robots-tag"];

  expect(await lists()).toEqual(Array(6).fill(false));
  expect(await robotTag()).toContain("noindex");
  expect(await facetsAt(holder, `&scope=local&collection=${local}`)).toContain(local);
  expect((await read(holder, `/${local}/2030id_/${file.urls[0]}`)).text).toContain(file.word);
  expect((await read(holder, `/wasapi/v1/webdata?collection=${local}`)).text).toContain(file.sha256);
  expect(await holder.collections()).toContain(local);

  await holder.place.ask("group-set", { name: GROUP, show: "Listed" });
  await expect.poll(lists, { timeout: 30_000 }).toEqual(Array(6).fill(true));
  expect(await robotTag()).toBeUndefined();
});

test("a citation reaches an unapproved member, whose copy is shown but confirms nothing", async () => {
  const store = async (at: MirrorArchive, collection: string, name: string, year: number) => {
    const block = httpResponse({ body: `${name} in ${year}` });
    const record = warcRecord({ uri: `https://example.org/${name}`, date: `${year}-01-01T00:00:00Z`, block });
    await at.api.upload(gzipEach([record]), collection);
    await at.untilShown(collection, `https://example.org/${name}`);
  };
  const linkTo = (name: string, body = `${name} in 2010`) =>
    `/_cite?url=https://example.org/${name}&time=${TIME}&digest=sha256:${createHash("sha256").update(body).digest("hex")}`;
  await owner.place.ask("collection-add", { name: "partners", access: "Federation" });
  await store(owner, "partners", "restricted", 2010);
  for (const name of ["alone", "twice"]) await store(owner, "default", name, 2010);
  await store(holder, "default", "twice", 2015);
  expect((await read(holder, linkTo("alone"))).status).toBe(200);

  await holder.place.ask("group-unapprove", { name: GROUP, member: owner.id });
  await owner.place.ask("group-unapprove", { name: GROUP, member: holder.id });
  await expect.poll(async () => (await read(holder, linkTo("alone"))).status, { timeout: 30_000 }).toBe(424);
  const { text } = await read(holder, linkTo("alone"));
  expect(text).toContain(`/memento/${TIME}/https://example.org/alone`);
  expect(text).not.toContain("matches the citation");
  await expect(holder.place.ask("cite-verify", { link: linkTo("alone") })).rejects.toThrow("has not approved");
  // Replay would show the holder's own capture of another year.
  expect((await read(holder, linkTo("twice"))).text).toContain("It cannot be displayed here");
  // Its other content does not make a citation look wrong.
  const other = await read(holder, linkTo("alone", "other content"));
  expect([other.status, other.text]).toEqual([404, expect.stringContaining("Partner archives that answered: 1.")]);
  expect((await holder.api.get(linkTo("restricted"))).status).toBe(404);
});
