/**
 * A substitute returns after its owner has dropped it and gone away.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, untilGroup } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";

test("an outdated status of the owner does not make it create mirrors again and again", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, one, other } = await MirrorArchive.startApart(cleanUp, ["owner", "one", "other"]);
  await formGroup([owner, one, other], { graceSeconds: 15 });
  await owner.place.ask("collection-add", { name: "news", access: "Public", group: GROUP, copies: { minCopies: 2 } });
  await owner.upload("news", sampleFile({ name: "news", pages: 1 }));
  const { collections } = await untilGroup(owner, {
    collections: [{ verifiedCopies: 2, substitutes: [expect.any(String)] }],
  });
  const substitute = collections[0]?.substitutes[0] === one.id ? one : other;
  const mirror = `news-${owner.id.slice(0, 8)}`;
  await substitute.untilMirror(mirror, { state: "Following" });
  await world.pass("5s");

  await substitute.stop();
  await untilGroup(owner, { collections: [{ substitutes: [] }] });
  await world.pass("5s");
  await owner.stop();
  await substitute.start();
  await world.pass("30s");
  const journal = await readFile(join(substitute.place.dataDir, "journal.ndjson"), "utf8");
  expect(new Set(journal.match(/"group-copy","key":"[^"]+"/g)).size).toBe(1);
}, 240_000);
