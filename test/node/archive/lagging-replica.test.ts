/**
 * A read replica with outdated rules asks its primary for the captures of a divided collection.
 *
 * @module-tag system
 */
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { throughPrimary } from "../../../node/src/federation/captures/through-primary.ts";
import { CALLERS, configOf, localWebApp, startedArchive, storeFile } from "../../testkit/archive-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { sampleFile } from "../../testkit/uploads.ts";

const DEADLINE_MS = 60_000;

test("the primary refuses what a replica still takes for public", async () => {
  await using dir = await tempDir("lagging-replica");
  const config = configOf(dir.path, [
    { name: "open", access: "Public", embargoSeconds: 0, exclude: [] },
    { name: "closed", access: "Private", embargoSeconds: 0, exclude: [] },
  ]);
  const archive = await startedArchive(config);
  await using stack = new AsyncDisposableStack();
  stack.defer(() => archive.stop(AbortSignal.timeout(DEADLINE_MS)));
  const { bytes, urls } = sampleFile({ name: "page", pages: 1 });
  for (const name of ["open", "closed"]) await storeFile(archive, name, bytes);
  const app = await localWebApp(archive, config);
  const isShown = async (name: string, isPublicAtReplica: boolean) => {
    const replica = throughPrimary({
      local: { ...archive.services.captures, nearest: async () => undefined },
      primary: {
        isUnreachable: () => false,
        send: async ({ path, headers }) => {
          const response = await app.inject({ url: path, headers });
          const fields = response.headers as Record<string, string>;
          return { status: response.statusCode, headers: fields, body: Readable.from([response.rawPayload]) };
        },
      },
      divisionOf: () => "policy",
      isPublic: () => isPublicAtReplica,
      token: async () => CALLERS.token.authorization.replace("Bearer ", ""),
    });
    const view = { name, collections: [name], audience: undefined, holders: "of-all" } as const;
    await using capture = await replica.nearest(view, "2026", urls[0] ?? "", AbortSignal.timeout(DEADLINE_MS));
    return capture !== undefined;
  };
  expect(await isShown("open", true)).toBe(true);
  expect(await isShown("closed", false)).toBe(true);
  expect(await isShown("closed", true)).toBe(false);
});
