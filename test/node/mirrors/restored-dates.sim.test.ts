/**
 * Mirrors do not know when a page or a file was withdrawn.
 *
 * @module-tag system
 */
import { createReadStream } from "node:fs";
import { expect, test } from "vitest";
import { decodedLines } from "../../../node/src/archive/history/decode.ts";
import type { FileEvent } from "../../../node/src/archive/history/file-state.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { mirrored, pageText, sample } from "./recovery-steps.ts";

test("a takedown that comes back from a mirror has no date, and one that was kept has its own", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const file = sample("fern");
  const [kept = "", lost = ""] = file.urls;
  const takeDown = (address: string) =>
    owner.place.ask("withdraw-page", { collection: "news", address, reason: "asked" });
  await mirrored(owner, holder, "news", file);
  const { withdrawnAt } = await takeDown(kept);
  const rollBack = await owner.snapshot();
  await takeDown(lost);
  await holder.untilShown("news", lost, false);
  await rollBack();

  const list = () => owner.place.ask("withdrawn-page-list", { collection: "news" });
  await owner.until("both takedowns", async () => (await list()).length === 2);
  const pages = new Map((await list()).map((page) => [page.address, page]));
  expect(pages.get(lost)?.isDateUnknown).toBe(true);
  expect(pages.get(kept)?.withdrawnAt).toBe(withdrawnAt);
  expect((await pageText(owner, "/withdraw-page?collection=news")).match(/Date unknown/g)).toHaveLength(1);
});

test.each(["rebuild", "rollback"])("after a %s, a file's withdrawal has its cause and no date", async (loss) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const [illegal, misplaced] = [sample("illegal"), sample("misplaced")];
  const rebuild = loss === "rebuild" ? await owner.snapshot() : undefined;
  await mirrored(owner, holder, "news", illegal, misplaced);
  const lose = rebuild ?? (await owner.snapshot());
  await owner.place.ask("withdraw", { collection: "news", hash: illegal.sha256, erase: true });
  await owner.place.ask("withdraw", { collection: "news", hash: misplaced.sha256, trash: true });
  await holder.consent("news", await holder.untilPending("news", { kind: "deletions", files: 2 }));
  await lose();

  await owner.until("both files", async () => (await pageText(owner, "/restore")).match(/Date unknown/g)?.length === 2);
  expect((await owner.api.get(`/api/v1/collections/news/warcs/${illegal.sha256}`)).text).toContain("an unknown time");
  expect((await owner.api.upload(illegal.bytes, "news")).text).toContain("an unknown time");
  const causes = async () => {
    const events: (FileEvent | undefined)[] = [];
    for await (const { event } of decodedLines(createReadStream(dataFiles(owner.place.dataDir).journal)))
      events.push(event);
    const last = [illegal, misplaced].map(({ sha256 }) => events.findLast((event) => event?.hash === sha256));
    return last.map((event) => event?.type === "withdrawn" && event.cause);
  };
  expect(await causes()).toEqual(["takedown", "trashed"]);
  if (rebuild === undefined) return;
  await owner.place.ask("collection-recover", { name: "news", files: [illegal.sha256, misplaced.sha256] });
  await owner.place.command("collection", "end-restore", "news");
  expect(await causes(), "after a recovery that was given up").toEqual(["takedown", "trashed"]);
});
