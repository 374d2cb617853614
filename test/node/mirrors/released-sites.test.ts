/**
 * A release that knows only hosts as the mirror of a collection with prefixes, and its upgrade.
 *
 * @module-tag system
 */
import { test } from "vitest";
import type { SiteListing } from "../../../node/src/archive/services/site-list.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

test("a mirror lists the prefixes of a record that it applied before its upgrade", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram("f827afeb");
  const last = killable("owner", await releasedProgram(LAST_RELEASE));
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, last, killable("holder", program));
  const untilListed = (expected: string) =>
    holder.until(`the sites ${expected}`, async () => {
      const { sites } = (await holder.api.get("/api/v1/collections/town/sites")).json as Partial<SiteListing>;
      return sites?.map(({ title }) => title).join() === expected;
    });
  const sites = [
    {
      address: "http://town.example/",
      title: "Town hall",
      subjects: ["Politics"],
      continuesAt: { address: "city.example" },
    },
    { address: "http://town.example/choir/", title: "Choir", featured: true },
  ];
  const block = httpResponse({ body: "<title>Welcome</title><p>News" });
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.api.upload(Buffer.concat(sites.map(({ address }) => warcRecord({ uri: address, block }))), "town");
  await owner.place.ask("site-record-change", { collection: "town", sites });
  await holder.addMirror("town", owner);
  await untilListed("Town hall");

  await holder.upgrade();
  await untilListed("Choir,Town hall");
});
