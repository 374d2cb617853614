import { expect, test } from "vitest";
import type { Decision } from "./decision.ts";
import { gatherDecisions, queryOf } from "./decision-list.ts";
import { decisionsPage } from "./pages.ts";

const DECISION: Decision = { kind: "a", subject: "a", path: "/a", happened: "a", follows: "b", choices: [] };

test("a source that fails hides no other, and the page does not claim that nothing waits", async () => {
  const broken = () => Promise.reject(new Error("no catalog"));
  const list = await gatherDecisions({ broken, working: () => [DECISION] }, {}, queryOf());
  expect(list).toMatchObject({ decisions: [DECISION], failures: [{ source: "broken", message: "no catalog" }] });
  const page = decisionsPage({ ...list, decisions: [], formToken: "" }, "en");
  expect(page).toContain("may be missing");
  expect(page).not.toContain("Nothing waits");
});
