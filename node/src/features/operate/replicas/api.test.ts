import { writeFile } from "node:fs/promises";
import { Readable } from "node:stream";
import { expect, test, vi } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { journalPosition } from "../../../archive/catalog/journal-page.ts";
import { commonLength } from "../../../archive/promotion/hand-over.ts";
import { createPrimary } from "../../../archive/replica/primary.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createRegistry } from "../../../platform/observability/registry.ts";
import type { MemberConnection } from "../../../platform/outgoing/member-connection.ts";
import { createApp } from "../../../web/app.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { memberRoutes } from "./api.ts";

const LINES = "{}\n{}\n";
const { signal } = new AbortController();

test("a position that the primary lacks is reported, unless the member is comparing their journals", async () => {
  const metrics = createHttpMetrics(createRegistry());
  const app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const onUnknownPosition = vi.fn();
  const unused = () => Promise.reject(new Error("not used"));
  await app.register(memberRoutes, {
    journal: { page: async () => undefined },
    holdings: { nextChange: async () => {} },
    stored: { read: unused, sizeOf: unused, placesOf: () => [] },
    draining: signal,
    onUnknownPosition,
  });
  const request: MemberConnection["request"] = async ({ path }) => {
    const { statusCode, rawPayload } = await app.inject(path);
    const body = Object.assign(Readable.from([rawPayload]), { dump: async () => {} });
    return { status: statusCode, headers: {}, body };
  };
  const primary = createPrimary({ request }, async () => ({}));
  await using dir = await tempDir("members");
  const journal = `${dir.path}/journal`;
  await writeFile(journal, LINES);

  expect(await commonLength(journal, LINES.length, primary, signal)).toBe(0);
  expect(onUnknownPosition).not.toHaveBeenCalled();
  expect(await primary.page(journalPosition(journal, LINES.length), false, signal)).toBeUndefined();
  expect(onUnknownPosition).toHaveBeenCalledOnce();
  await app.close();
});
