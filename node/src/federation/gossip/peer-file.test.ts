/** The saved table of peers when its node stops. */
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { PeerTable } from "../peers/peer-table.ts";
import { PeerFile, readSavedPeers } from "./peer-file.ts";

test("a request that ends after the node has stopped changes no file", async () => {
  await using folder = await tempDir();
  const [early, late] = ["a".repeat(64), "b".repeat(64)];
  const table = new PeerTable(() => true);
  const file = new PeerFile(folder.path, table, (error) => expect.unreachable(String(error)));
  table.worked(early, "https://early.example");
  await file.close();
  table.worked(late, "https://late.example");
  await file.flush();
  expect(await readSavedPeers(folder.path, Date.now())).toMatchObject([{ nodeId: early }]);
});
