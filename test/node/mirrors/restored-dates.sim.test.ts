/**
 * Mirrors do not know when a page was withdrawn.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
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
