import { expect, test } from "vitest";
import { ignoredField } from "./released-fields.ts";

test.each([
  ["9619e632", "withdraw", { hash: "a", trash: true }, "trash"],
  ["9619e632", "withdraw", { hash: "a", trash: false }, undefined],
  ["39c6209b", "withdraw", { hash: "a", trash: true }, undefined],
  ["9619e632", "collection-set", { name: "a", fields: {}, access: "Private" }, "access"],
  ["9619e632", "appearance-set", { fields: { name: "a", rateLimit: "5" } }, "fields/rateLimit"],
  ["39c6209b", "collection-restore", { address: "a", approve: [] }, undefined],
  ["39c6209b", "crawl-start", { steps: [{ url: "a" }] }, "steps/url"],
  ["39c6209b", "source-add", { from: { folder: "a" } }, undefined],
  ["6c026ec4", "policy-add", { dryRun: true }, "dryRun"],
  ["9619e632", "collection-remove", { trash: true }, undefined],
] as const)("%s, %s with %j: ignores %s", (release, command, input, field) => {
  expect(ignoredField(release, command, input)).toBe(field);
});
