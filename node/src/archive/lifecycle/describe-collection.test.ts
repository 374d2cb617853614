import { expect, test } from "vitest";
import { CLOSED_RULES, type CollectionRules } from "../../contract/collections/collection-rules.ts";
import { CollectionList } from "../collections/collection-list.ts";
import { MirrorStates } from "../collections/mirror-states.ts";
import { Edits } from "../edits/edits.ts";
import { Settings } from "../settings/settings.ts";
import { type Lifecycle, mirrorLifecycle } from "./describe-collection.ts";
import { handoverEdit } from "./stored-handovers.ts";
import type { MirrorState } from "./stored-mirror.ts";

const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };
const REF = { owner: "a".repeat(64), collection: "theirs" };
const MIRROR = { ...REF, rules: OPEN };
const BEFORE_TRASH = { owner: REF.owner, rules: OPEN, custodians: [], sinceMs: 0, version: 5 };
const TRASHED = { ...REF, rules: CLOSED_RULES, version: 5, beforeTrash: BEFORE_TRASH };

function emptyArchive() {
  const [store, get] = [async () => undefined, async () => undefined];
  const edits = new Edits({ store, get, list: async () => [], isReplica: false, now: () => new Date() });
  const settings = new Settings({ edits, failed: (error) => expect.unreachable(String(error)) });
  const mirrors = new MirrorStates(settings, edits);
  return { edits, settings, mirrors, list: new CollectionList(settings, edits, (name) => mirrors.all.get(name)) };
}

test("a collection stays closed through the trash, until its last reason ends", async () => {
  const { list, settings } = emptyArchive();
  const { marks } = list.overrides;
  const access = () => settings.get("collections", "news")?.value.access;
  expect(list.lifecycleOf("news").is).toBe("absent");
  await list.save("news", OPEN, "");
  await marks.awaitAfterRestore(["news"]);
  expect(access()).toBe("Private");
  await marks.awaitRecord("news", 7);
  await list.moveToTrash({ name: "news", ...OPEN }, "");
  const keptAtLeastUntil = new Date(Date.parse(list.trashed()[0]?.deletedAt ?? "") + 30 * 86_400_000);
  expect(list.lifecycleOf("news")).toEqual({ is: "trashed", keptAtLeastUntil, reasons: ["rollback", "lost-record"] });
  expect(list.isInDoubt("news")).toBe(true);
  await list.restore("news");
  await marks.stopAwaitingHolders("news");
  expect([list.lifecycleOf("news"), access()]).toEqual([{ is: "closed", reasons: ["lost-record"] }, "Private"]);
  await marks.settle("news");
  expect(list.stateOf("news")).toEqual({ role: "owner", lifecycle: { is: "open", reasons: [] } });
  expect(access()).toBe("Public");
});

test("rules that show nothing close a collection without putting it in doubt", async () => {
  const { list } = emptyArchive();
  await list.save("news", CLOSED_RULES, "");
  expect([list.lifecycleOf("news"), list.isInDoubt("news")]).toEqual([{ is: "closed", reasons: ["unknown"] }, false]);
});

test("the trash and an erasure are stored as released versions read them", async () => {
  const { list, edits } = emptyArchive();
  const stored = () => JSON.stringify(edits.cached("collection").get("news")?.value);
  const closed = '"access":"Private","embargoSeconds":31536000000,"exclude":[]';
  const former = (access: string) => `"stored":{"access":"${access}","embargoSeconds":0,"exclude":[]}`;
  await list.save("news", OPEN, "");
  await list.moveToTrash({ name: "news", ...OPEN }, "");
  const at = list.trashed()[0]?.deletedAt ?? "";
  expect(stored()).toBe(`{${closed},"trashed":{"deletedAt":"${at}",${former("Public")}}}`);
  const erased = (access: string) =>
    `{${closed},"isDeleted":true,"erased":{${former(access)},"isFeatured":false,"trashedAt":"${at}"}}`;
  await list.eraseFromTrash("news", "");
  expect(stored()).toBe(erased("Public"));
  await list.restrictErased("news", { ...OPEN, access: "Federation" });
  expect(stored()).toBe(erased("Federation"));
  expect([list.lifecycleOf("news").is, list.absentSince("news")]).toEqual(["erased", at]);
});

test.each<[Lifecycle, MirrorState]>([
  [{ is: "open", reasons: [] }, MIRROR],
  [{ is: "closed", reasons: ["no-record"] }, REF],
  [
    { is: "closed", reasons: ["overtaken"] },
    { ...MIRROR, isOvertaken: true },
  ],
  [
    { is: "closed", reasons: ["parted", "hiding"] },
    { ...MIRROR, ownerTie: "parted", isHiding: true },
  ],
  [
    { is: "closed", reasons: ["unreadable-state"] },
    { ...MIRROR, version: 0.5 },
  ],
  [
    { is: "closed", reasons: ["unknown"] },
    { ...REF, rules: CLOSED_RULES },
  ],
  [
    { is: "deleted", isInOwnersTrash: false, reasons: [] },
    { ...REF, rules: CLOSED_RULES, isDeleted: true },
  ],
  [{ is: "deleted", isInOwnersTrash: true, reasons: [] }, TRASHED],
  // The holder got only the notice, so an earlier record is still the applied one.
  [
    { is: "deleted", isInOwnersTrash: true, reasons: [] },
    { ...TRASHED, version: 4 },
  ],
  // The collection has returned from the trash, and waits for the holder's consent.
  [
    { is: "closed", reasons: ["unknown"] },
    { ...TRASHED, version: 6 },
  ],
  [
    { is: "closed", reasons: ["unknown"] },
    { ...TRASHED, owner: "b".repeat(64) },
  ],
])("a mirror is %j", async (lifecycle, state) => {
  const { list, mirrors, settings } = emptyArchive();
  await mirrors.save("news", state);
  expect(list.stateOf("news")).toEqual({ role: "holder", lifecycle });
  expect(settings.get("collections", "news")?.value).toMatchObject(lifecycle.is === "open" ? OPEN : CLOSED_RULES);
});

test("a deletion by the owner counts unless a new owner has overtaken it", () => {
  expect(mirrorLifecycle(MIRROR, { deletion: "trashed" })).toMatchObject({ is: "deleted", isInOwnersTrash: true });
  expect(mirrorLifecycle({ ...MIRROR, isOvertaken: true }, { deletion: "deleted" }).is).toBe("closed");
});

test("an accepted offer is a handover", async () => {
  const { list, mirrors } = emptyArchive();
  await mirrors.save("news", MIRROR, handoverEdit("news", { accepted: { since: 1, as: "ours" } }));
  expect(list.stateOf("news").handover).toEqual({ takingAs: "ours" });
});
