import { expect, test } from "vitest";
import type { ReportedTarget } from "../report.ts";
import { sendStopNotices } from "./stop-notices.ts";

test("a notice names no collection that is a secret to the peer", async () => {
  const stopped = (collection: string, isRestricted: boolean) =>
    ({
      planned: { peer: "stranger", collection },
      mayBeRestricted: true,
      report: () => ({ isRestricted }),
    }) as unknown as ReportedTarget;
  const lifetime = new AbortController();
  const bodies: unknown[] = [];
  await sendStopNotices(
    {
      targets: () => [stopped("public", false), stopped("secret", false), stopped("withheld", true)],
      onTargetsChange: () => {},
      mayKnow: (_peer, collection) => collection === "public",
      calls: {
        json: (_peer, { body }) => {
          bodies.push(body);
          lifetime.abort();
          return Promise.reject(new Error("stopped"));
        },
      },
      monotonicMs: () => 0,
    },
    lifetime.signal,
  );
  expect(bodies).toEqual([{ collections: ["public", "withheld"] }]);
});
