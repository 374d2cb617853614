/**
 * A holder attests the dates from before its upgrade. The evidence is checked with the
 * manual's standard tools.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { aboutCapture, evidenceOf } from "../../testkit/clients/about-capture.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const MANUAL = join(import.meta.dirname, "../../../docs/reference/attestations.md");

test("a holder attests what it received with an earlier release", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram("f827afeb");
  const { owner, holder } = await MirrorArchive.startAll(
    cleanUp,
    killable("owner", program),
    killable("holder", program),
  );
  const file = sampleFile({ name: "fern", pages: 1 });
  const asked = { collection: "news", url: file.urls[0] ?? "", time: "20260102030405" };
  const untilPage = (part: string) =>
    owner.until(part, async () => (await aboutCapture(owner, asked)).text.includes(part));
  await owner.declare({ name: "news" });
  await owner.upload("news", file);
  await holder.addMirror("news", owner);
  await holder.untilShown("news", asked.url);

  const upgradeMs = Date.now();
  await holder.upgrade();
  await owner.upgrade();
  await untilPage("has held this same content");
  const { holders } = await owner.place.ask("evidence-show", { url: asked.url });
  expect(Date.parse(holders[0]?.since ?? "")).toBeLessThanOrEqual(upgradeMs);

  const cwd = cleanUp.use(await tempDir("evidence")).path;
  await writeFile(join(cwd, "evidence.zip"), (await evidenceOf(owner, asked)).bytes);
  const blocks = (await readFile(MANUAL, "utf8")).split("## Check with standard tools")[1]?.split("```sh\n") ?? [];
  const script = blocks
    .slice(1)
    .map((block) => block.split("```")[0])
    .join("");
  const run = (id: string) =>
    promisify(execFile)("bash", ["-ec", `rm -rf checked\n${script.replace("NODE_ID", id)}`], { cwd });
  expect((await run(holder.id)).stdout).toMatch(/(Signature Verified Successfully\n){2}.*"held_since"/s);
  expect((await runNodeCommand("evidence", "check", join(cwd, "evidence.zip"), "--node-id", holder.id)).exitCode).toBe(
    0,
  );
  await expect(run("0".repeat(64))).rejects.toThrow();
});
