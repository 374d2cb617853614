/**
 * A read replica asks its primary for captures: with outdated rules, and for the variant that a browser wants.
 *
 * @module-tag system
 */
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { type Primary, throughPrimary } from "../../../node/src/federation/captures/through-primary.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import {
  CALLERS,
  configOf,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { exchangeRecords, gzipEach } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const DEADLINE_MS = 60_000;

function primaryOf(app: Awaited<ReturnType<typeof localWebApp>>): Primary {
  return {
    isUnreachable: () => false,
    send: async ({ path, headers }) => {
      const response = await app.inject({ url: path, headers });
      const fields = response.headers as Record<string, string>;
      return { status: response.statusCode, headers: fields, body: Readable.from([response.rawPayload]) };
    },
  };
}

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
      primary: primaryOf(app),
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

test("the primary chooses the variant for a replica's reader, or says that it has none", async () => {
  await using dir = await tempDir("variants");
  const config = configOf(dir.path, [
    { name: "open", access: "Public", embargoSeconds: 0, exclude: ["town.example/hours?_=1"] },
  ]);
  const archive = await startedArchive(config);
  await using stack = new AsyncDisposableStack();
  stack.defer(() => archive.stop(AbortSignal.timeout(DEADLINE_MS)));
  const uri = "https://town.example/hours";
  const records = ["text/csv", "application/json"].flatMap((type) =>
    exchangeRecords({ uri, headers: { Vary: "Accept", "Content-Type": type }, body: type }, { Accept: type }),
  );
  await storeFile(archive, "open", gzipEach(records));
  const replica = throughPrimary({
    local: { nearest: async () => undefined },
    primary: primaryOf(await localWebApp(archive, config)),
    divisionOf: () => undefined,
    isPublic: () => true,
    token: async () => "",
  });
  const shownFor = async (accept: string, requestedUrl?: string) => {
    const view = { name: "open", collections: ["open"], audience: "public", accept, requestedUrl } as const;
    await using capture = await replica.nearest(view, "2026", uri, AbortSignal.timeout(DEADLINE_MS), "resource");
    return capture && [await text(capture.body), capture.variant];
  };
  for (const type of ["text/csv", "application/json"]) expect(await shownFor(type)).toEqual([type, "requested"]);
  expect((await shownFor("text/xml"))?.[1]).toBe("other");
  expect(await shownFor("text/csv", `${uri}?_=2`)).toBeDefined();
  expect(await shownFor("text/csv", `${uri}?_=1`)).toBeUndefined();
});
