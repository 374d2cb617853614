/**
 * A command gives up on a node that accepts its request and never responds. This takes half a minute.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { socketFile } from "../../../node/src/start/control/socket-path.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

test("a command gives up on a silent node after the time limit of its operation", { timeout: 120_000 }, async () => {
  await using folder = await tempDir("silent");
  await using silent = createServer((socket) => socket.resume()).listen(socketFile(folder.path));
  await once(silent, "listening");
  const { exitCode, stderr } = await runCommandInProcess("watch", "list", "--data", folder.path);
  expect(exitCode).toBe(1);
  expect(stderr).toContain("it was silent for 30 seconds");
});
