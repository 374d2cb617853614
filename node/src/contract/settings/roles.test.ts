import { expect, test } from "vitest";
import { ROLES, rulesInEffect } from "./roles.ts";

const [ISSUER, role] = ["https://login.example", "reader" as const];

test.for(["file", "operator"])("a rule of the %s means every account only if it says so", (owner) => {
  const rules = [{ role }, { group: "*", role }, { group: "staff", role }].map((value) => ({ value, owner }));
  expect(rulesInEffect(rules, ISSUER)).toEqual([{ role }, { group: "staff", role }]);
});

test("the stored rules of users keep their meaning", () => {
  const values = [{ role }, { role, issuer: ISSUER }, { group: "*", role, issuer: ISSUER }];
  const rules = [...values, { role, issuer: "https://former.example" }].map((value) => ({ value, owner: "user" }));
  expect(rulesInEffect(rules, ISSUER)).toEqual(values);
});

test("only a declared rule for every account overrides that of a user", () => {
  const ofUser = ROLES.keyOf({ role, issuer: ISSUER });
  expect([ROLES.keyOf({ role, group: "*" }) === ofUser, ROLES.keyOf({ role }) === ofUser]).toEqual([true, false]);
});
