/** A node's WACZ export passes validation by the reference implementation (py-wacz). */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { startArchiveNode } from "../testkit/archive-node-process.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { NodeArchive, sampleFile } from "../testkit/uploads.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

const [PIN] = PYTHON_PINS.wacz;
const peer = await pythonEnv(PYTHON_PINS.wacz).catch(() => undefined);

test.skipIf(peer === undefined)(`a collection as a WACZ file is valid to ${PIN}`, async () => {
  await using node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  await archive.upload(sampleFile({ name: "valid", pages: 5 }).bytes);
  await using folder = await tempDir("wacz");
  const path = join(folder.path, "default.wacz");
  const answer = await fetch(`${node.webUrl}/api/v1/collections/default/wacz`);
  await writeFile(path, Buffer.from(await answer.arrayBuffer()));
  const validate = promisify(execFile)(join(peer?.bin ?? "", "wacz"), ["validate", "-f", path]);
  expect(await validate.catch((error: unknown) => error)).toMatchObject({
    stdout: expect.stringContaining("the passed WACZ is valid") as string,
  });
});
