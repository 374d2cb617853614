import { expect, test } from "vitest";
import { CLOSED_RULES } from "../../../contract/collections/collection-rules.ts";
import { sameId } from "../../../contract/identity/present-id.ts";
import { mayKnowTakedowns } from "./yielding.ts";

test("a mere claim gets the takedowns of a private collection only for a custodian", () => {
  const [custodian, other] = ["a".repeat(64), "b".repeat(64)];
  const entry = { ...CLOSED_RULES, name: "papers", custodians: [custodian] };
  expect([custodian, other].map((nodeId) => mayKnowTakedowns(entry, nodeId, sameId))).toEqual([true, false]);
});
