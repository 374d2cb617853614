import { expect, test } from "vitest";
import { CLOSED_RULES } from "../../../contract/collections/collection-rules.ts";
import type { MirrorStatus, PendingConsent } from "../../../contract/reports/mirror-status.ts";
import { withoutUnchangedRules } from "./shown-status.ts";

test("a change of the owner's rules names no address that stays hidden", () => {
  const change: PendingConsent = {
    ...{ kind: "opening", id: "1", summary: "", pages: 0, files: 0, examples: [] },
    from: { ...CLOSED_RULES, exclude: ["hidden.example", "opened.example"], visibilityRules: ["block hidden.example"] },
    to: { ...CLOSED_RULES, exclude: ["hidden.example"], visibilityRules: ["block hidden.example"] },
  };
  const status: MirrorStatus = {
    ...{ name: "a", peer: "a".repeat(64), collection: "a", state: "Following", suspended: false, dark: true },
    ...{ files: 0, bytes: 0, holders: [], pending: [change], declined: [change] },
  };
  const shown = withoutUnchangedRules(status);
  expect(shown.pending).toMatchObject([{ from: { exclude: ["opened.example"] }, to: { exclude: [] } }]);
  expect(JSON.stringify(shown)).not.toContain("hidden.example");
});
