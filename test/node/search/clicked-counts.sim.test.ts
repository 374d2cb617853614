/** A count that can be clicked equals what the click shows. `opensearch.test.ts` checks the same for OpenSearch. */
import { expect, test } from "vitest";
import { tagsPath } from "../../../node/src/features/curate/tags/pages.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { expectCountsOfClicks, expectWatchedFilters, storeCountedPages } from "./clicked-counts.ts";

test("in one archive, whose watches also keep paths, several years and written exclusions", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { single } = await MirrorArchive.startApart(cleanUp, ["single"]);
  await storeCountedPages(single);
  expect(await expectCountsOfClicks(single)).toEqual([]);
  await expectWatchedFilters(single);
});

test("the count of a tag includes its other spellings and its values", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { single } = await MirrorArchive.startApart(cleanUp, ["single"]);
  await storeCountedPages(single);
  for (const [at, tags] of [["Place"], ["place"], ["place: Kew", "place: Ely"], ["places"]].entries())
    await single.place.ask("tag-save", { collection: "default", url: `https://club${at}.example/`, tags });
  const { text } = await single.api.get(tagsPath("default"));
  const links = [...text.matchAll(/<li><a href="([^"]+)">[^<]+<\/a> <span class="facts">(\d+)/g)];
  expect(links).toHaveLength(5);
  for (const [, path = "", count] of links) {
    const listed = (await single.api.get(path.replaceAll("&amp;", "&"))).text.match(/<li class="url">/g);
    expect(listed, path).toHaveLength(Number(count));
  }
});

test("across two archives", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { a, b } = await MirrorArchive.startApart(cleanUp, ["a", "b"]);
  await storeCountedPages(a, b);
  await a.place.addPeer(b.place);
  await b.place.addPeer(a.place);
  await a.until("the peer to answer", async () => (await a.api.get("/search?q=oak")).text.includes("95 pages"));
  expect(await expectCountsOfClicks(a)).toEqual([]);
});
