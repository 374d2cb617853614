/**
 * The start of Chromium. Scripts stand in for one that fails, because root runs it without a sandbox.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const site = createServer((_request, response) => {
  response.setHeader("content-type", "text/html").end("<title>Ferns</title><script>document.write('Fronds')</script>");
});
await once(site.listen(0, "127.0.0.1"), "listening");
const url = `http://127.0.0.1:${(site.address() as AddressInfo).port}/`;
afterAll(() => site[Symbol.asyncDispose]());

test("a crawl and a check fail with the cause and a remedy", async () => {
  await using folder = await tempDir("browser-start");
  const program = join(folder.path, "chromium");
  const failWith = (line: string) => writeFile(program, `#!/bin/sh\necho '${line}' >&2\nexit 1\n`, { mode: 0o755 });
  await using node = await startArchiveNode({ env: { ARCHIVE_NODE_CHROMIUM: program } });

  await failWith("[1:1:FATAL:zygote_host_impl_linux.cc(128)] No usable sandbox!");
  const crawl = await runNodeCommand("crawl", url, "--browser", "--data", node.dataDir);
  expect(crawl.stderr).toMatch(/no usable sandbox\. Allow unprivileged user namespaces.*chromium-sandbox\)/);
  expect(crawl.exitCode).toBe(1);

  await failWith("chromium: error while loading shared libraries: libnss3.so");
  const check = await runNodeCommand("check", url, "--data", node.dataDir);
  expect(check.stderr).toContain("libnss3.so. Repair its installation");
  expect(check.exitCode).toBe(1);
});

test.runIf(hasBrowser())("Chromium starts for a data folder whose path is too long for a socket", async () => {
  await using folder = await tempDir("browser-start");
  const crawl = await runNodeCommand("crawl", url, "--browser", "--data", join(folder.path, "long".repeat(25)));
  expect(crawl.stderr).toContain("finished: 1 page");
  expect(crawl.exitCode).toBe(0);
});
