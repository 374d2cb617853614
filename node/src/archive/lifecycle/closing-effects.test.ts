/** Checks the rules in force for every stored form that can close a collection. Expectations use the stored members only. */
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { CLOSED_RULES, type CollectionRules, rulesOf } from "../../contract/collections/collection-rules.ts";
import { CollectionList } from "../collections/collection-list.ts";
import { isClosedBriefly, mirroredCollection } from "../collections/mirror-states.ts";
import { Edits, internalEdit } from "../edits/edits.ts";
import { Settings } from "../settings/settings.ts";
import { decodeMirror } from "./stored-mirror.ts";

const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };
const ON_SITE: CollectionRules = { ...OPEN, access: "Federation", networks: ["192.0.2.0/24"] };
const FLAG = [undefined, false, true];

/** Every object that has one of the listed values for each member. `undefined` leaves the member out. */
function combinations<T>(choices: { readonly [K in keyof T]: readonly T[K][] }): T[] {
  let all: object[] = [{}];
  for (const [name, values] of Object.entries<readonly unknown[]>(choices))
    all = all.flatMap((one) => values.map((value) => (value === undefined ? one : { ...one, [name]: value })));
  return all as T[];
}

test("a mirror has its stored rules, unless a stored member hides it or its state is unreadable", () => {
  const forms = combinations({
    version: [1, "unreadable"],
    rules: [undefined, OPEN, ON_SITE, CLOSED_RULES],
    takingOver: [undefined, OPEN],
    isOvertaken: FLAG,
    isParted: FLAG,
    isOfMember: FLAG,
    isHiding: FLAG,
    isHandingOver: FLAG,
    isAdopted: FLAG,
    isDeleted: FLAG,
  });
  const wrong = forms.filter((stored) => {
    const needsPerson = stored.isOvertaken || stored.isParted || stored.version === "unreadable";
    const isBusy = stored.isHiding || (stored.takingOver !== undefined && !stored.isAdopted);
    const rules = needsPerson || isBusy ? CLOSED_RULES : (stored.rules ?? CLOSED_RULES);
    const state = decodeMirror({ owner: "a".repeat(64), collection: "theirs", ...stored });
    return (
      !isDeepStrictEqual(rulesOf(mirroredCollection("news", state, undefined)), rules) ||
      isClosedBriefly(state, undefined) !== (isBusy && !needsPerson && stored.rules === OPEN)
    );
  });
  expect([forms.length, wrong.slice(0, 3)]).toEqual([34_992, []]);
});

test("an own collection is private, also in reading rooms, exactly while a mark is unsettled", async () => {
  const [store, get] = [async () => undefined, async () => undefined];
  const edits = new Edits({ store, get, list: async () => [], isReplica: false, now: () => new Date() });
  const settings = new Settings({ edits, failed: (error) => expect.unreachable(String(error)) });
  const list = new CollectionList(settings, edits, () => undefined);
  const unsettled = { version: 7, isSettled: false };
  for (const form of combinations({
    rules: [OPEN, ON_SITE, CLOSED_RULES],
    rollback: [null, "restore", "promotion", "other"],
    lost: [null, unsettled, { version: 7, isSettled: true }, { version: 7 }],
  })) {
    const { rules, rollback, lost } = form;
    await list.save("news", rules, "");
    await edits.write(
      internalEdit("collection-rollback", "news", rollback),
      internalEdit("collection-lost-record", "news", lost),
    );
    const isClosed = rollback === "restore" || rollback === "promotion" || lost === unsettled;
    const expected = { name: "news", ...rules, ...(isClosed && { access: "Private", networks: [] }) };
    expect(settings.get("collections", "news")?.value, JSON.stringify(form)).toEqual(expected);
    expect(list.isInDoubt("news")).toBe(isClosed);
  }
});
