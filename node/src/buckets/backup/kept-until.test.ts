import { expect, test } from "vitest";
import { keptUntil } from "./kept-until.ts";

const now = { nodeId: "own", nowMs: Date.parse("2027-01-01T12:00:00Z") };
const lastSuccess = "2027-01-01T02:30:00Z";
const schedule = "30 2 * * *";

test.each([
  [{ schedule, copies: 14 }, "2027-01-15"],
  [{ schedule: "30 2 1 * *", copies: 2 }, "2027-03-01"],
  [{ schedule, copies: 14, ageSeconds: 3 * 86_400 }, "2027-01-05"],
  [{ schedule, ageSeconds: 60 }, "2027-01-02"],
  [{ copies: 400 }, "2028-02-05"],
  [{ schedule }, "indefinitely"],
])("%j keeps erased files until %s", (policy, day) => {
  expect(keptUntil(policy, { lastSuccess }, now)).toBe(day);
});

test.each(["backups", "uncontinued"])("%s of a former node id do not expire", (member) => {
  const status = { [member]: [{ archive: "former", backup: lastSuccess, files: 1 }] };
  expect(keptUntil({ copies: 1 }, status, now)).toBe("indefinitely");
});
