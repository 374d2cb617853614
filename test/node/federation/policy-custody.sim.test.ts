/**
 * A restriction stops a custodian's policy at once, although its list of the peer's collections is outdated.
 *
 * @module-tag system
 */
import { hash as digestOf, randomBytes } from "node:crypto";
import { afterEach, expect, test } from "vitest";
import type { CollectionConfig } from "../../../node/src/contract/settings/collections.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  DEADLINE_MS,
  holder,
  PUBLIC,
  puller,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

afterEach(stopArchives);

const custodians = [digestOf("sha256", "trustedcustodian")];
const RESTRICTIONS: readonly Partial<CollectionConfig>[] = [
  { access: "Private" },
  { access: "Federation" },
  { embargoSeconds: 3_000_000_000 },
];
const fileOf = (bytes: number) =>
  gzipEach([warcRecord({ uri: "https://example.org/", block: httpResponse({ body: randomBytes(bytes) }) })]);

test.for(RESTRICTIONS)(
  "a policy fetches no listed file after the restriction %o",
  { tags: "full" },
  async (restriction) => {
    const before = await holder([{ ...PUBLIC[0], custodians }]);
    const after = await holder([{ ...PUBLIC[0], custodians, ...restriction }]);
    // Two for a batch, and one that is fetched alone.
    const files = [10, 10, 2_000_000].map(fileOf);
    for (const { archive } of [before, after]) for (const file of files) await storeFile(archive, "default", file);
    // Only the first request, for the list of collections, is answered before the restriction.
    const addresses = [before.url];
    const copier = await puller({
      address: () => addresses.pop() ?? after.url,
      session: "custodian",
      policies: [{ name: "copies", intervalSeconds: 3_600 }],
    });
    const { holdings } = copier.archive.services;
    await untilPolicyLine(copier, ({ missing }) => missing.some(({ reason }) => reason === "no-holder"));
    expect(await holdings.heldOf("default", files.map(sha256Of), AbortSignal.timeout(DEADLINE_MS))).toEqual(new Set());
  },
);
