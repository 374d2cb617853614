import { mkdir, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { blobPath } from "../../platform/config/data-files.ts";
import { filesOnVolume } from "./files-on-volume.ts";

test.each([0, Number.POSITIVE_INFINITY])(
  "only files of the right size are found, in calls of %d ms",
  async (callMs) => {
    await using folder = await tempDir("blobs");
    using database = new DatabaseSync(":memory:");
    database.exec("CREATE TABLE blobs (sequence INTEGER PRIMARY KEY, hash TEXT, size INTEGER)");
    const contents = ["whole", "cut", undefined, "longer", "whole"];
    for (const [at, content] of contents.entries()) {
      const hash = String(at).repeat(64);
      database.prepare("INSERT INTO blobs VALUES (?, ?, 5)").run(2 * at + 1, hash);
      await mkdir(dirname(blobPath(folder.path, hash)), { recursive: true });
      if (content !== undefined) await writeFile(blobPath(folder.path, hash), content);
    }
    const found: boolean[] = [];
    for (let after: number | undefined = 0; after !== undefined;) {
      const { files, next } = filesOnVolume(database, { blobs: folder.path, after }, callMs);
      found.push(...files.map(({ isOnVolume }) => isOnVolume));
      after = next;
    }
    expect(found).toEqual(contents.map((content) => content === "whole"));
  },
);
