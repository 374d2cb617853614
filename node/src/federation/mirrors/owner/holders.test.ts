import { expect, test } from "vitest";
import { Holders } from "./holders.ts";

test("a holder that has taken its confirmation back is behind from then on, unlike an older release", () => {
  const reports = new Map([
    ["current", { follows: "files", rulesVersion: 20 }],
    ["restored", { follows: "files" }],
    ["late", { follows: "files", rulesVersion: 10 }],
    ["older release", {}],
  ]);
  const holders = new Holders({
    store: { own: () => ({ version: 20 }) },
    confirmations: { of: () => reports },
    ofOwner: { current: (id: string) => id },
  } as never);
  const beforeMs = Date.now();
  const [late, restored, ...others] = holders.behind("news");
  expect([late, restored?.nodeId, others]).toEqual([{ nodeId: "late", sinceMs: 20 }, "restored", []]);
  expect(restored?.sinceMs).toBeGreaterThanOrEqual(beforeMs);
});
