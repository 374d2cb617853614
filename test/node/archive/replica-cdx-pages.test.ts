/**
 * A read replica counts its own captures, and gives the same pages of a CDX listing as the primary.
 *
 * @module-tag system
 */

import { expect, test } from "vitest";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 180_000 };
const LISTING = "/cdx/search/cdx?url=*.gazette.example&fl=original,timestamp";

function crawl(year: number): Buffer {
  const block = httpResponse({ headers: { "Content-Type": "text/css" }, body: "" });
  const date = `${year}-01-01T00:00:00Z`;
  const record = (number: number) => warcRecord({ uri: `http://gazette.example/${number}.css`, date, block });
  return Buffer.concat(Array.from({ length: 2_200 }, (_none, number) => record(number)));
}

async function linesOf(archive: NodeArchive, more = ""): Promise<readonly string[]> {
  return (await archive.get(LISTING + more)).text.split("\n").slice(0, -1);
}

const urlsIn = (lines: readonly string[]) => lines.map((line) => line.split(" ")[0]);

async function pagesOf(archive: NodeArchive): Promise<readonly (readonly string[])[]> {
  const length = Number(await linesOf(archive, "&pageSize=1&showNumPages=true"));
  return Promise.all(Array.from({ length }, (_none, page) => linesOf(archive, `&pageSize=1&page=${page}`)));
}

/** The first pages of the list of addresses, by its links. */
async function addressesOf(archive: NodeArchive, pages: number): Promise<readonly string[]> {
  const urls: string[] = [];
  for (let [left, path] = [pages, "/default/*/gazette.example/*?show=all"]; left > 0; left -= 1) {
    const { text } = await archive.get(path);
    urls.push(...Array.from(text.matchAll(/<td class="url"><a [^>]*>([^<]*)/g), ([, url = ""]) => url));
    path = /rel="next" href="([^"]*)"/.exec(text)?.[1]?.replaceAll("&amp;", "&") ?? "";
  }
  return urls;
}

test("the pages of a replica follow new files and withdrawals", { timeout: 300_000 }, async () => {
  await using members = await archiveMembers(2, {}, { isInProcess: true });
  const [, place] = members.places;
  if (place === undefined) throw new Error("an archive with replicas has two members");
  const [early, middle, late] = [crawl(2020), crawl(2021), crawl(2022)];
  await using primary = new NodeArchive(await members.startNewPrimary());
  for (const file of [early, middle]) expect((await primary.upload(file)).status).toBe(201);
  await using replica = new NodeArchive(await place.start());
  const expectPages = async (lengths: readonly number[]) => {
    const pages = await pagesOf(replica);
    expect(pages.map((page) => page.length)).toEqual(lengths);
    expect(pages.flat()).toEqual(await linesOf(primary));
  };

  expect((await primary.upload(late)).status).toBe(201);
  await waitUntil("the new file", async () => (await replica.state(sha256Of(late))) !== undefined, SOON);
  await expectPages([3_000, 3_000, 600]);

  expect((await primary.withdraw(sha256Of(middle))).status).toBe(204);
  await waitUntil("the withdrawal", async () => (await replica.state(sha256Of(middle))) === undefined, SOON);
  await expectPages([3_000, 1_400]);
  expect(await addressesOf(replica, 3)).toEqual(await linesOf(primary, "&collapse=urlkey&limit=300").then(urlsIn));
});
