/**
 * A volume has run a release with digests of its journal, and then f827afeb, which changed the journal and left the digests as they were.
 *
 * @module-tag system
 * @module-tag gate
 */
import { rm, truncate } from "node:fs/promises";
import { expect, test } from "vitest";
import { dataFiles, filesKeptAs } from "../../../node/src/platform/config/data-files.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { damageJournal, journalIn } from "../../testkit/volumes/damaged-journal.ts";

test.each(["continued", "cut and continued"])(
  "a journal that f827afeb has %s is unverified and not damaged",
  { timeout: 600_000 },
  async (change) => {
    await using members = await archiveMembers(1);
    const place = members.places[0]!;
    const current = place.program;
    const [withDigests, withoutDigests] = [await releasedProgram("8c160acfa"), await releasedProgram("f827afeb")];
    const work = async (program: typeof current, name: string) => {
      place.program = program;
      await place.start();
      await using archive = new NodeArchive(place.node);
      const { bytes, urls, sha256 } = sampleFile({ name, pages: 1 });
      expect((await archive.upload(bytes)).status).toBe(201);
      await place.ask("withdraw-page", { collection: "default", address: urls[0]!, reason: name });
      await archive.withdraw(sha256);
      const check = program === current ? await place.ask("journal-check", {}) : undefined;
      await place.node.stop();
      return { check, end: (await journalIn(place)).length };
    };
    const first = await work(withDigests, "first");
    if (change === "cut and continued") {
      await work(withDigests, "lost");
      // As a primary does when it rejoins after a promotion.
      for (const file of filesKeptAs(place.dataDir, "index"))
        for (const suffix of ["", "-wal", "-shm"]) await rm(`${file}${suffix}`, { force: true });
      await truncate(dataFiles(place.dataDir).journal, first.end);
    }
    const other = await work(withoutDigests, "other");
    expect((await work(current, "second")).check).toEqual({
      bytes: expect.any(Number) as number,
      unverifiedBytes: other.end - first.end,
      catalogFaults: 0,
    });

    await damageJournal(place, "other.");
    expect((await work(current, "third")).check?.damage).toMatchObject({ lineCount: 1 });
  },
);
