import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../test/testkit/temp-dir.ts";
import { type Archive, post } from "./archive-process.ts";
import { LIBRARY } from "./archives.ts";
import { repeatableStep } from "./repeatable-step.ts";

test("a request that times out names the step, the archive and the path, and says to repeat the command", async () => {
  await using folder = await tempDir("silent-archive");
  await writeFile(join(folder.path, "access-token"), "token");
  const silent = createServer((socket) => socket.unref()).listen(0, "127.0.0.1");
  using _server = { [Symbol.dispose]: () => void silent.close() };
  await once(silent, "listening");
  const { port } = silent.address() as { port: number };
  const archive = { ...LIBRARY, dataDir: folder.path, webUrl: `http://127.0.0.1:${port}` } as Archive;
  const failure = repeatableStep("fill them", () => post(archive, "/collection", new URLSearchParams(), 50));
  await expect(failure).rejects.toThrow(
    `npm start stopped at the step "fill them".\nWaited 0.05 s for ${LIBRARY.title} to answer /collection.\n`,
  );
  await expect(failure).rejects.toThrow("run the same command again");
});
