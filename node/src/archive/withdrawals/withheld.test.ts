import { expect, test } from "vitest";
import type { CaptureOfPeer } from "../archive.ts";
import type { KnownFile } from "../history/file-history.ts";
import { type Cause, fileState } from "../history/file-state.ts";
import { hiddenCaptures, hidingOf } from "./hidden-captures.ts";
import { createWithheld } from "./withheld.ts";

const signal = new AbortController().signal;

const historyOf = (...files: [collection: string, hash: string, cause: Cause][]) => ({
  everywhere: async () =>
    files.map(
      ([collection, hash, cause]): KnownFile => ({
        ...fileState([{ type: "withdrawn", collection, hash, cause, by: "archive", at: "" }]),
        ...{ collection, hash, hiddenBy: cause === "freed" ? undefined : cause, isCauseUnknown: false },
      }),
    ),
});

test.each([
  ["trashed", "Public", 0],
  ["deleted", "Public", 0],
  ["trashed", "Private", 1],
  ["quarantined", "Public", 1],
] as const)("a file that is %s in one collection, and belongs to a %s one", async (cause, access, hidden) => {
  const open = { access: "Public", embargoSeconds: 0, exclude: [] as string[] } as const;
  const withheld = createWithheld({
    collections: async () => [
      { ...open, name: "wrong" },
      { ...open, name: "right", access },
    ],
    holdings: {
      withdrawnAmong: async () => [{ place: 0, collection: "wrong", hash: "a" }],
      pagesOfCopies: async () => [],
      heldAmong: async () => [],
    },
    history: historyOf(["wrong", "a", cause], ["right", "a", "freed"]),
    withdrawnPages: { hidden: [], hiddenIn: () => undefined },
    signedOf: async () => new Set(),
  });
  expect((await withheld([{ urlkey: "example)/", file: "a" }], signal)).size).toBe(hidden);
});

test("captures of peers are hidden if any collection excludes or withdrew them", async () => {
  const open = { access: "Public", embargoSeconds: 0 } as const;
  const collections = [
    { ...open, name: "web", exclude: [] },
    { ...open, name: "news", exclude: ["*.shut.example"] },
  ];
  const withdrawnAmong = async (asked: readonly CaptureOfPeer[]) => [
    { place: asked.findIndex(({ timestamp }) => timestamp === "20210101000000"), collection: "web", hash: "a" },
  ];
  const hidden = [hidingOf(hiddenCaptures({ address: "open.example/page", from: "2020" }))];
  const withheld = createWithheld({
    collections: async () => collections,
    holdings: { withdrawnAmong, pagesOfCopies: async () => [], heldAmong: async () => [] },
    history: historyOf(),
    withdrawnPages: { hidden, hiddenIn: () => undefined },
    signedOf: async () => new Set(),
  });
  const captures = [
    { urlkey: "example,open)/", timestamp: "20200101000000" },
    { urlkey: "example,open)/" },
    { urlkey: "example,shut,www)/a" },
    { urlkey: "example,open)/", timestamp: "20210101000000" },
    { urlkey: "example,open)/page", timestamp: "20200101000000" },
    { urlkey: "urn:text:http://open.example/page", timestamp: "20200101000000" },
    // A peer's capture without a timestamp may be the withdrawn one.
    { urlkey: "example,open)/page" },
    { urlkey: "example,open)/page", timestamp: "20190101000000" },
  ];
  expect([...(await withheld(captures, signal))]).toEqual(captures.slice(2, -1));
});

test("captures of a freed copy are shown, unless they were withdrawn with another file", async () => {
  const left = "a";
  const withdrawn = "b";
  const found = [
    { place: 0, collection: "web", hash: left },
    { place: 1, collection: "web", hash: left },
    { place: 1, collection: "news", hash: withdrawn },
    // Only one of two collections freed it.
    { place: 2, collection: "web", hash: left },
    { place: 2, collection: "news", hash: left },
  ];
  const withheld = createWithheld({
    collections: async () => [],
    holdings: { withdrawnAmong: async () => found, pagesOfCopies: async () => [], heldAmong: async () => [] },
    history: historyOf(["web", left, "freed"], ["news", left, "takedown"], ["news", withdrawn, "takedown"]),
    withdrawnPages: { hidden: [], hiddenIn: () => undefined },
    signedOf: async () => new Set(),
  });
  const captures = ["a", "b", "c"].map((path) => ({ urlkey: `example,open)/${path}`, timestamp: "20200101000000" }));
  expect([...(await withheld(captures, signal))]).toEqual(captures.slice(1));
});

test("a freed copy keeps the access level and the embargo of its collection", async () => {
  const collections = [
    { name: "closed", access: "Private" as const, embargoSeconds: 0, exclude: [] },
    { name: "late", access: "Public" as const, embargoSeconds: 3_600, exclude: [] },
  ];
  const freed = ["closed", "late", "late"].map((collection, place) => ({ place, collection, hash: "a" }));
  const withheld = createWithheld({
    collections: async () => collections,
    holdings: { withdrawnAmong: async () => freed, pagesOfCopies: async () => [], heldAmong: async () => [] },
    history: historyOf(["closed", "a", "freed"], ["late", "a", "freed"]),
    withdrawnPages: { hidden: [], hiddenIn: () => undefined },
    signedOf: async () => new Set(),
  });
  const captures = ["2020", "2999", "2020"].map((year) => ({ urlkey: "example)/", timestamp: `${year}0101000000` }));
  expect([...(await withheld(captures, signal, "public"))]).toEqual(captures.slice(0, 2));
  expect([...(await withheld(captures, signal, "member"))]).toEqual([captures[1]]);
});

test("an allow list hides the copies of its own files, and not what else peers have", async () => {
  const visibilityRules = ["exclude *", "allow open.example", "exclude open.example/staff"];
  const withheld = createWithheld({
    collections: async () => [{ name: "web", access: "Public", embargoSeconds: 0, exclude: [], visibilityRules }],
    holdings: {
      withdrawnAmong: async () => [],
      pagesOfCopies: async () => [],
      heldAmong: async () => [0, 2].map((place) => ({ place, collection: "web", hash: "a" })),
    },
    history: historyOf(),
    withdrawnPages: { hidden: [], hiddenIn: () => undefined },
    signedOf: async () => new Set(),
  });
  const keys = ["example,other)/copy", "example,open)/staff", "example,open)/copy", "example,other)/theirs"];
  const captures = keys.map((urlkey) => ({ urlkey, timestamp: "20200101000000" }));
  expect([...(await withheld(captures, signal))]).toEqual(captures.slice(0, 2));
});

test("a hit with only the address of a withdrawn capture is withheld if the same answer has a withdrawn file", async () => {
  const withheld = createWithheld({
    collections: async () => [],
    holdings: {
      withdrawnAmong: async (asked) =>
        asked.flatMap(({ urlkey, file = "a" }, place) =>
          urlkey.startsWith("erased") && file === "a" ? { place, collection: "erased", hash: "a" } : [],
        ),
      pagesOfCopies: async () => [],
      heldAmong: async () => [],
    },
    history: historyOf(),
    withdrawnPages: { hidden: [], hiddenIn: () => undefined },
    signedOf: async () => new Set(),
  });
  const answerWith = (file: string) => [{ urlkey: "erased)/1", file }, { urlkey: "erased)/2" }, { urlkey: "other)/" }];
  expect([...(await withheld(answerWith("a"), signal))]).toEqual(answerWith("a").slice(0, 2));
  expect([...(await withheld(answerWith("b"), signal))]).toEqual([]);
});
