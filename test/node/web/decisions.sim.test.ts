/**
 * The list of decisions in the browser, the API and the command line, and what the page of a mirror says.
 *
 * @module-tag system
 */

import { afterAll, beforeAll, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { Administrator } from "../../testkit/federation/group-administrator.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const LIST = "/_decisions";
const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder"));
});
afterAll(() => cleanUp.disposeAsync());

const words = async (path: string) => (await (await holder.user()).get(path)).text.replace(/<[^>]*>/g, "");
const press = async (id: string, choice: string) =>
  (await holder.user()).send("/manage", `${LIST}/review`, { id, choice });
const untilListed = (detail: string) =>
  holder.until(detail, async () =>
    (await holder.place.ask("decision-list", {})).decisions.find(({ details }) => details.join().includes(detail)),
  );

test("a consent is listed once, and only the change that was shown can be decided", async () => {
  const files = ["a", "b", "c"].map((name) => sampleFile({ name, pages: 1 }));
  await owner.declare({ name: "news" });
  await owner.upload("news", ...files);
  await owner.saveCollection("news", { title: "Town <news>" });
  await holder.addMirror("kept", owner, { collection: "news", quota: 1_000_000 });
  for (const { urls } of files) await holder.untilShown("kept", urls[0]);
  expect(await words(LIST)).toContain("Nothing waits");
  expect(await words("/mirror?name=kept")).toContain("of at most 1.0 MB");
  const withdraw = (at: number) =>
    owner.api.send("DELETE", `/api/v1/collections/news/warcs/${files[at]?.sha256}?erase=true`);
  const stored = () => Promise.all(files.map((file) => holder.stores(file)));

  await withdraw(0);
  const outdated = await untilListed("1 file,");
  for (const path of [LIST, "/manage", "/mirror?name=kept"])
    expect(await words(path), path).toContain("has withdrawn files of “Town &lt;news&gt;”");
  expect(await words("/state")).toContain("1 item waits for your decision");
  expect(await words("/state")).not.toContain("needs your consent");
  expect((await holder.place.ask("status", {})).problems.map(({ code }) => code)).toContain("consent-needed");

  await withdraw(1);
  const { id } = await untilListed("2 files,");
  expect((await holder.api.get("/api/v1/decisions")).json).toMatchObject({
    decisions: [{ id, choices: [{ operation: "mirror-consent", input: { name: "kept" } }, { name: "decline" }] }],
    failures: [],
  });
  expect([await press(outdated.id, "accept"), await press(id, "adopt")]).toEqual([409, 409]);
  await expect(holder.place.command("decision", "make", outdated.id, "accept")).rejects.toThrow("no waiting decision");
  await expect(holder.place.command("decision", "make", id, "adopt")).rejects.toThrow("accept, decline");
  await holder.place.command("decision", "make", id, "accept", "--dry-run");
  expect(await press(id, "accept")).toBe(200);
  expect(await stored()).toEqual([true, true, true]);
  await holder.place.command("decision", "make", id, "accept");
  expect(await stored()).toEqual([false, false, true]);

  await withdraw(2);
  expect(await press((await untilListed("1 file,")).id, "decline")).toBe(303);
  expect(await words(LIST)).toContain("Nothing waits");
  expect(await words("/mirror?name=kept")).toContain("Declined changes");
  const user = new Administrator(holder);
  await user.open("/mirror?name=kept");
  expect(await user.press("Delete the files")).toContain('id="preview"');
  expect(await stored()).toEqual([false, false, true]);
  await user.press("Confirm");
  expect(await stored()).toEqual([false, false, false]);
});
