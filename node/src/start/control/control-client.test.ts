import { once } from "node:events";
import { createServer } from "node:http";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { callRunningNode } from "./control-client.ts";
import { withSocketPath } from "./socket-path.ts";

test("a call succeeds although the node has just closed its idle connections", async () => {
  await using folder = await tempDir("control");
  await using server = createServer((request, response) => {
    request.resume().on("end", () => response.end('{"result":[]}'));
  });
  await withSocketPath(folder.path, (path) => once(server.listen(path), "listening"));
  expect(await callRunningNode(folder.path, "peer-list", {})).toEqual({ result: [] });
  server.closeAllConnections();
  expect(await callRunningNode(folder.path, "peer-list", {})).toEqual({ result: [] });
});
