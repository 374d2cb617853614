import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startWebsite } from "../../../../test/testkit/servers/website.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { Ending } from "./requests.ts";
import { Restores, type RestoresParts } from "./restores.ts";

test.each([
  ["cancelled", "Failed"],
  ["completed", "Succeeded"],
  ["failed", "Failed"],
])("a cancellation waits for the restore, and reports that it has ended as %s", async (ending, state) => {
  await using folder = await tempDir("restores");
  await using empty = await startWebsite(() => "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
  const secret = { endpoint: empty.url, bucket: "backups", "access-key-id": "a", "secret-access-key": "b" };
  for (const [name, value] of Object.entries(ending === "failed" ? {} : secret))
    await writeFile(join(folder.path, name), String(value));
  const reported = Promise.withResolvers<Ending>();
  const cancel = () => reported.resolve(restores.cancel());
  const restores: Restores = new Restores({
    config: { dataDir: folder.path },
    nodeId: () => "",
    // Called before the bucket is opened.
    ownIds: () => {
      if (ending !== "completed") cancel();
      return [];
    },
    onRestored: cancel,
    journalFixity: { repair: async () => ({}) },
    requests: { current: () => undefined, onChange: () => undefined },
    logger: { info: () => undefined, error: () => undefined },
    backupEnded: async () => undefined,
  } as unknown as RestoresParts);
  await restores.start();
  restores.begin({ from: folder.path, ifPresent: true });
  expect(await reported.promise).toBe(ending);
  expect(restores.manual?.state).toBe(state);
  expect(await restores.cancel()).toBe("idle");
  await restores.stop();
});
