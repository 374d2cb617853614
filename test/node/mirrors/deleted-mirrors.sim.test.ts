/** Which files of a deleted mirror a later mirror copies again. */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("the files of a deleted mirror are copied again, unless they were withdrawn or restricted", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const fileOf = (name: string) => sampleFile({ name, pages: 1 });
  const [kept, withdrawn, secret] = [fileOf("kept"), fileOf("withdrawn"), fileOf("secret")];
  await owner.declare(
    { name: "news" },
    { name: "papers", access: "Private", custodians: [holder.id] },
    { name: "mixed" },
  );
  await owner.upload("news", kept, withdrawn);
  await owner.upload("papers", secret);
  await owner.upload("mixed", kept, withdrawn, secret);
  const untilStored = (file: typeof kept, isStored = true) =>
    holder.until(`${file.word} to be stored: ${isStored}`, async () => (await holder.stores(file)) === isStored);
  const remove = (name: string) => holder.place.ask("mirror-remove", { name, files: "delete" });
  for (const name of ["news", "papers"]) await holder.addMirror(name, owner);
  for (const file of [kept, withdrawn, secret]) await untilStored(file);
  await owner.api.withdraw(withdrawn.sha256, "news");
  await holder.untilPending("news", { kind: "deletions" });
  for (const name of ["news", "papers"]) await remove(name);
  for (const file of [kept, withdrawn, secret]) await untilStored(file, false);

  await holder.addMirror("mixed", owner);
  await holder.untilShown("mixed", kept.urls[0]);
  await holder.until("the other files to be refused", async () => {
    const { copying } = await holder.place.ask("mirror-show", { name: "mixed" });
    return copying?.reason === "access-wider" && copying.missingFiles === 2;
  });
  expect([await holder.stores(withdrawn), await holder.stores(secret)]).toEqual([false, false]);
  await remove("mixed");
  await untilStored(kept, false);

  for (const collection of ["news", "papers"]) await holder.addMirror(`${collection}-2`, owner, { collection });
  await holder.untilShown("news-2", kept.urls[0]);
  await untilStored(secret);
  expect(await holder.stores(withdrawn)).toBe(false);
}, 180_000);
