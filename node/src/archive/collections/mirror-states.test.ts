import { expect, test } from "vitest";
import { CLOSED_RULES, type CollectionRules } from "../../contract/collections/collection-rules.ts";
import { Edits } from "../edits/edits.ts";
import { mergeReturned } from "../edits/merge-edits.ts";
import { Settings } from "../settings/settings.ts";
import { type MirrorState, MirrorStates } from "./mirror-states.ts";

const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };
const REF = { owner: "a".repeat(64), collection: "theirs" };
const ENTRY = { name: "news", peer: REF.owner, collection: REF.collection };

async function archiveWith(state: MirrorState) {
  const [store, get, list] = [async () => undefined, async () => undefined, async () => []];
  const edits = new Edits({ store, get, list, isReplica: false, now: () => new Date() });
  const settings = new Settings({ edits, failed: (error) => expect.unreachable(String(error)) });
  const states = new MirrorStates(settings, edits);
  await states.save("news", state);
  return { edits, states, settings, collection: () => settings.get("collections", "news") };
}

test.each<[string, MirrorState]>([
  ["without a record", REF],
  ["while many files are withdrawn", { ...REF, rules: OPEN, isHiding: true }],
  ["during a take-over", { ...REF, rules: OPEN, transition: { type: "taking-over", rules: OPEN } }],
  ["until the successor of a parted owner is checked", { ...REF, rules: OPEN, ownerTie: "unchecked" }],
  ["if a newer version wrote its state", { ...REF, rules: { ...OPEN, access: "Members" as "Public" } }],
])("a mirror is closed %s", async (_name, state) => {
  const { collection } = await archiveWith(state);
  expect(collection()).toMatchObject({ owner: "peer", value: { ...CLOSED_RULES, mirror: { custodians: [] } } });
});

test.each<[Partial<MirrorState>, object]>([
  [{ transition: { type: "taking-over", rules: OPEN } }, { takingOver: OPEN }],
  [{ transition: { type: "handing-over" } }, { isHandingOver: true }],
  [{ transition: { type: "adopted" } }, { isAdopted: true }],
  [{ ownerTie: "partner" }, { isOfMember: true }],
  [{ ownerTie: "parted" }, { isOfMember: true, isParted: true }],
  [{ ownerTie: "unchecked" }, { isParted: true }],
])("%j is stored as released versions read it", async (state, stored) => {
  const { edits, states } = await archiveWith({ ...REF, ...state });
  expect(edits.cached("mirror-state").get("news")?.value).toEqual({ ...REF, ...stored });
  expect(states.all.get("news")).toEqual({ ...REF, ...state });
});

test("the entry and a declared collection add restrictions, and lift none", async () => {
  const { settings, collection } = await archiveWith({ ...REF, rules: { ...OPEN, access: "Federation" } });
  settings.declare("file", {
    collections: [{ ...OPEN, name: "news", exclude: ["a.org"], networks: ["192.0.2.0/24"], mirror: {} }],
    mirrors: [{ ...ENTRY, rules: { access: "Public", embargoSeconds: 5 } }],
  });
  const rules = { access: "Federation", embargoSeconds: 5, exclude: ["a.org"] };
  expect(collection()?.value).toEqual({ name: "news", ...rules, mirror: { ...REF, custodians: [] } });
});

test("an invalid entry adds its restrictions, and gives no consent", async () => {
  const { settings, collection } = await archiveWith({ ...REF, rules: OPEN });
  settings.declare("file", { mirrors: [{ ...ENTRY, consent: { opening: true } }] });
  settings.declare("file", { mirrors: [{ ...ENTRY, bandwidth: "fast", rules: { exclude: ["a.org"] } }] });
  expect(collection()?.value).toMatchObject({ access: "Public", exclude: ["a.org"] });
  expect(settings.list("mirrors")[0]?.consent).toEqual({});
  settings.declare("file", { mirrors: [{ ...ENTRY, rules: { access: "private" } }] });
  expect(collection()?.value.access).toBe("Private");
});

test("rules that exceed a journal line are in force too", async () => {
  const exclude = Array.from({ length: 300 }, (_, at) => `https://example.org/${at}/${"x".repeat(1_000)}`);
  const { collection } = await archiveWith({ ...REF, rules: { ...OPEN, exclude } });
  expect(collection()?.value).toMatchObject({ access: "Public", exclude });
});

test("a promotion lifts no restriction of a mirror", () => {
  const edit = (editedAt: string, value: MirrorState) => ({
    kind: "mirror-state",
    key: "news",
    author: "",
    editedAt,
    value,
  });
  const closed = edit("2030-01-01T00:00:00Z", { ...REF, rules: { ...OPEN, access: "Private" }, custodians: [] });
  const later = edit("2030-01-02T00:00:00Z", { ...REF, rules: OPEN, custodians: [REF.owner], version: 2 });
  expect(mergeReturned(closed, later)?.value).toEqual({ ...closed.value, version: 2 });
});

test("after a promotion the feed is applied again, and none of its blocks is deleted", () => {
  const edit = (kind: string, day: number, value: unknown) => {
    return { kind, key: "news", author: "", editedAt: `2030-01-0${day}T00:00:00Z`, value };
  };
  const state = (day: number, feedHead: string) => edit("mirror-state", day, { ...REF, rules: OPEN, feedHead });
  expect(mergeReturned(state(1, "old"), state(2, "new"))?.value).toEqual({ ...REF, rules: OPEN });
  expect(mergeReturned(state(1, "new"), state(2, "new"))).toBeUndefined();
  expect(mergeReturned(edit("collection-record-part", 1, {}), edit("collection-record-part", 2, null))).toBeUndefined();
});
