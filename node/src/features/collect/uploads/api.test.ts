import { once } from "node:events";
import { type AddressInfo, connect } from "node:net";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import type { IngestReceipt } from "../../../archive/ingest/ingest-service.ts";
import { RunningWork } from "../../../platform/lifecycle/running-work.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createApp } from "../../../web/app.ts";
import { UploadSlots } from "../../../web/limits/upload-slots.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { createAuthentication } from "../../../web/requests/authenticate.ts";
import { type UploadRoutesOptions, uploadRoutes } from "./api.ts";

/** Long enough that a busy machine reads what was sent before the connection counts as idle. */
const IDLE_MS = 2_000;
const DEADLINE_MS = 20_000;
const TOKEN = "0123456789abcdef";
const HASH = "a".repeat(64);

function optionsOf(upload: UploadRoutesOptions["uploads"]["upload"]): UploadRoutesOptions {
  return {
    uploads: { upload },
    changes: { record: async () => {}, latest: async () => [], all: async function* () {} },
    access: new AccessPolicy([{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }]),
    callerOf: createAuthentication({
      holderOf: (offered) => (offered === TOKEN ? { kind: "token" } : undefined),
      peerOf: () => undefined,
    }),
    body: { maxBytes: 1_000, windowMs: DEADLINE_MS, windowBytes: 1 },
    slots: new UploadSlots(1, new RunningWork()),
    isDraining: () => false,
  };
}

test("an idle connection is closed, but not while its upload is being stored", async () => {
  const app = createApp({
    logger: createLogger("error", "test"),
    metrics: createHttpMetrics(new Registry()),
    listener: "web",
    idleMs: IDLE_MS,
  });
  const begun: string[] = [];
  const stored = Promise.withResolvers<IngestReceipt>();
  await app.register(
    uploadRoutes,
    optionsOf(async (body) => {
      for await (const chunk of body) begun.push(String(chunk));
      return stored.promise;
    }),
  );
  app.get("/other", async () => {
    begun.push("other");
    return stored.promise;
  });
  await app.listen({ port: 0, host: "127.0.0.1" });
  const { port } = app.server.address() as AddressInfo;
  const ask = (request: string) => {
    const socket = connect(port, "127.0.0.1");
    socket.on("error", () => {});
    socket.write(request);
    return socket;
  };
  const uploading = ask(
    `POST /api/v1/collections/default/warcs HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer ${TOKEN}\r\n` +
      "Content-Length: 4\r\n\r\nWARC",
  );
  let received = "";
  uploading.on("data", (chunk: Buffer) => (received += chunk.toString()));
  await waitUntil("the body to be read", () => begun.length === 1, { deadlineMs: DEADLINE_MS });
  // It started later, so when it is closed, the upload's idle limit has passed too.
  await once(ask("GET /other HTTP/1.1\r\nHost: localhost\r\n\r\n"), "close");
  expect([begun, received, uploading.destroyed]).toEqual([["WARC", "other"], "", false]);
  stored.resolve({ hash: HASH, size: 4, records: 0, captures: 0, damaged: [], digests: undefined, created: true });
  await waitUntil("the answer", () => received.includes(HASH), { deadlineMs: DEADLINE_MS });
  expect(received).toMatch(/^HTTP\/1\.1 201 /);
  uploading.destroy();
  await app.close();
});
