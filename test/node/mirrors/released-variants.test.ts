/**
 * The last release publishes a withdrawal for each variant of a hidden page. This version only keeps those.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const at = (path: string) => `https://town.example/${path}`;

test("a holder of the last release hides variants, before and after the upgrade of the owner", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram(LAST_RELEASE);
  const { owner, holder } = await MirrorArchive.startAll(
    cleanUp,
    killable("owner", program),
    killable("holder", program),
  );
  const upload = (...paths: string[]) =>
    owner.api.upload(
      gzipEach(paths.map((path) => warcRecord({ uri: at(path), block: httpResponse({ body: path }) }))),
      "town",
    );
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.saveCollection("town", { custodian: holder.id });
  await upload("ann", "ann?fbclid=Abc", "ann?page=2", "p?id=7&fbclid=x");
  const shots = ["ann", "bob"].map((path) => `screenshot:${at(path)}`);
  const resources = shots.map((uri) =>
    warcRecord({ type: "resource", uri, contentType: "image/jpeg", block: "picture" }),
  );
  await owner.api.upload(gzipEach(resources), "town");
  const shotsShown = () =>
    Promise.all(shots.map(async (url) => (await holder.api.get(`/town/cdx?url=${url}`)).text.includes("image/jpeg")));
  await holder.addMirror("town", owner);
  await holder.until("the screenshots", async () => (await shotsShown()).every(Boolean));
  await holder.untilShown("town", at("ann?fbclid=Abc"));

  const page = await owner.place.ask("withdraw-page", { collection: "town", address: at("ann"), reason: "asked" });
  await owner.saveCollection("town", { custodian: holder.id, exclude: at("p?id=7") });
  await owner.untilHolder("town", holder, { state: "confirmed" });
  const shown = (...paths: string[]) => Promise.all(paths.map((path) => holder.shows("town", at(path))));
  expect(await shown("ann?fbclid=Abc", "p?id=7&fbclid=x", "ann?page=2")).toEqual([false, false, true]);
  expect(await shotsShown()).toEqual([false, true]);

  await owner.upgrade();
  await upload("ann?utm_source=later", "news");
  await holder.untilShown("town", at("news"));
  expect(await shown("ann?utm_source=later")).toEqual([false]);
  await owner.place.ask("withdraw-page", { collection: "town", address: at("bob"), reason: "asked" });
  await owner.untilHolder("town", holder, { state: "confirmed" });
  expect(await shotsShown()).toEqual([false, false]);
  expect((await holder.mirror("town")).pending).toEqual([]);

  await holder.place.ask("collection-add", { name: "theirs", access: "Public" });
  await holder.api.upload(gzipEach([warcRecord({ uri: at("theirs"), block: httpResponse({ body: "a" }) })]), "theirs");
  await owner.addMirror("theirs", holder);
  await owner.untilShown("theirs", at("theirs"));

  await owner.place.ask("withdrawn-page-restore", { collection: "town", id: page?.id ?? "" });
  await holder.consent("town", await holder.untilPending("town", { kind: "opening" }));
  await holder.untilShown("town", at("ann?fbclid=Abc"));
  expect(await shown("ann?utm_source=later", "p?id=7&fbclid=x")).toEqual([true, false]);
});
