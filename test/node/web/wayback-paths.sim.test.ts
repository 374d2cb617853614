/** Links and clients for the Wayback Machine work when only the host name is changed. */
import { expect, test } from "vitest";
import { openFolder } from "../../testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const URL = "https://club.example/page.html";
const TIME = "20240506070809";
const open = (name: string) => ({ name, access: "Public" as const, embargoSeconds: 0, exclude: [] });
const FILE = gzipEach([
  warcRecord({ uri: URL, date: "2024-05-06T07:08:09Z", block: httpResponse({ body: "the page" }) }),
]);

test("pages, lists and the availability of a URL are found at the paths of the Wayback Machine", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path);
  expect((await archive.upload(FILE)).status).toBe(201);
  expect(await archive.get(`/web/${TIME}id_/${URL}`)).toMatchObject({ status: 200, text: "the page" });
  expect((await archive.get(`/web/2024im_/${URL}`)).status).toBe(200);
  expect((await archive.get(`/web/${TIME}/${URL}`)).status).toBe(200);
  expect((await archive.get(`/web/${URL}`)).headers["location"]).toContain(TIME);
  for (const path of ["cdx", "xd"]) {
    expect((await archive.get(`/cdx/search/${path}?url=club.example/*&fl=original`)).text).toBe(`${URL}\n`);
  }
  const available = async (query: string) => (await archive.get(`/wayback/available?${query}`)).json;
  const closest = { status: "200", available: true, timestamp: TIME };
  expect(await available("url=club.example/page.html&timestamp=2006&callback=")).toMatchObject({
    url: "club.example/page.html",
    timestamp: "2006",
    archived_snapshots: { closest: { ...closest, url: expect.stringMatching(`/web/${TIME}/${URL}$`) as string } },
  });
  expect(await available("url=club.example/other")).toEqual({ url: "club.example/other", archived_snapshots: {} });
});

test("collections with these names keep their paths", async () => {
  await using dir = await tempDir("wayback");
  await using archive = await openFolder(dir.path, [open("default"), open("web"), open("wayback")]);
  expect((await archive.upload(FILE)).status).toBe(201);
  expect((await archive.get(`/web/${TIME}id_/${URL}`)).status).toBe(404);
  for (const name of ["web", "wayback"]) {
    expect((await archive.get(`/${name}/cdx?url=${URL}`)).status).toBe(200);
    expect((await archive.get(`/${name}/`)).status).toBe(200);
  }
  const { text } = await archive.get(`/wayback/available?url=${URL}`);
  expect(text).toContain(`/memento/${TIME}/${URL}`);
});
