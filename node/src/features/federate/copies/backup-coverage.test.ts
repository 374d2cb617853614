import { expect, test } from "vitest";
import { usableBackupMs } from "./backup-coverage.ts";

const lastSuccess = "2026-03-02T00:00:00Z";

test.for([
  ["Succeeded", "2026-03-03T00:00:00Z", true],
  ["Untested", "2026-03-03T00:00:00Z", true],
  ["Failed", "2026-03-03T00:00:00Z", false],
  ["Failed", "2026-03-01T00:00:00Z", false],
] as const)("after the drill result %s at %s, a backup counts: %s", ([result, time, counts]) => {
  const backup = { result: "Succeeded", lastSuccess, drill: { result, time } } as const;
  expect(usableBackupMs(backup, Date.UTC(2026, 2, 4))).toBe(counts ? Date.parse(lastSuccess) : undefined);
});
