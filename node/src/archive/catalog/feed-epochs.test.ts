import { copyFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { FeedEpochs } from "./feed-epochs.ts";

const NONE: ReadonlySet<string> = new Set();

async function started(file: string, lastSequence: number, epoch = "catalog") {
  const epochs = new FeedEpochs(file);
  await epochs.begin({ epoch, lastSequence });
  return {
    epochs,
    epoch: epochs.current(NONE),
    accepts: (epoch: string, seq: number) => epochs.continues({ epoch, seq }, NONE),
  };
}

test("cursors survive restarts and an upgrade, but not a rebuild", async () => {
  await using dir = await tempDir("epochs");
  const file = join(dir.path, "epochs.json");
  const first = await started(file, 2);
  await started(file, 5);
  const third = await started(file, 7);
  expect([third.accepts("catalog", 2), third.accepts(first.epoch, 5)]).toEqual([true, true]);
  expect((await started(file, 7, "rebuilt")).accepts(third.epoch, 1)).toBe(false);
});

test("a folder that was copied while the node ran rejects every cursor from after the copy", async () => {
  await using dir = await tempDir("epochs");
  const [file, copy] = [join(dir.path, "epochs.json"), join(dir.path, "copy.json")];
  const copied = await started(file, 0);
  await copyFile(file, copy);
  const later = await started(file, 3);
  await started(copy, 1);
  const { accepts } = await started(copy, 9);
  expect([accepts(copied.epoch, 1), accepts(copied.epoch, 2), accepts(later.epoch, 1)]).toEqual([true, false, false]);
});

test("a cursor expires when a file is lost, and when it is repaired", async () => {
  await using dir = await tempDir("epochs");
  const { epochs, epoch, accepts } = await started(join(dir.path, "epochs.json"), 3);
  const lost = new Set(["f".repeat(64)]);
  expect(epochs.continues({ epoch, seq: 3 }, lost)).toBe(false);
  expect(epochs.continues({ epoch: epochs.current(lost), seq: 3 }, lost)).toBe(true);
  expect(accepts(epochs.current(lost), 3)).toBe(false);
});
