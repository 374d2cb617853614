/**
 * Trusted proxies and mistyped exclusions, from the manifest to a real node.
 *
 * @module-tag system
 * @module-tag full
 */
import { PORTS } from "@archivestream/node/contract";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startMonitoredCluster } from "../alerts/monitored-cluster.ts";
import { type ScenarioNamespace, scenarioNamespace } from "../alerts/scenario-namespace.ts";
import { gzipEach, pageRecord } from "../testkit/samples/warc-builder.ts";
import { canMount } from "../testkit/volumes/small-volume.ts";

const [READER, PROXY, STRANGER] = ["192.0.2.7", "198.51.100.1", "203.0.113.9"];
const [HIDDEN, SHOWN] = ["http://town.example/staff", "http://town.example/news"];

describe.skipIf(!canMount())("with a real node (needs root)", () => {
  const cleanUp = new AsyncDisposableStack();
  let place: ScenarioNamespace;

  beforeAll(async () => {
    place = await scenarioNamespace(cleanUp.use(await startMonitoredCluster()));
    await place.archive("library", {
      endpoint: { trustedProxies: ["127.0.0.0/8", "198.18.0.0/15", `${PROXY}/32`] },
      collections: [
        { name: "default", access: "Public", exclude: [`${HIDDEN}$`] },
        { name: "room", access: "Private", networks: ["192.0.2.0/24"] },
      ],
    });
  }, 600_000);
  afterAll(() => cleanUp.disposeAsync());

  async function read(path: string, ...chain: readonly string[]): Promise<string> {
    const headers = { "x-forwarded-for": chain.join(", "), "x-forwarded-proto": "https", "sec-fetch-site": "none" };
    return (await fetch(`http://${place.pod("library-0").address}:${PORTS.web}${path}`, { headers })).text();
  }

  test("behind two listed proxies, the reader's address decides", async () => {
    expect(await read("/api/v1/collections", READER, PROXY)).toContain('"room"');
    expect(await read("/api/v1/collections", READER, STRANGER, PROXY)).not.toContain('"room"');
  });

  test("a mistyped exclusion hides its page and is reported, while the collection stays public", async () => {
    await using api = await place.api("library");
    await api.upload(gzipEach([pageRecord(HIDDEN), pageRecord(SHOWN)]));
    const list = await read("/default/cdx?url=town.example/*", STRANGER);
    expect([list.includes(HIDDEN), list.includes(SHOWN)]).toEqual([false, true]);
    expect((await place.condition("library", "Accepted"))?.message).toContain("looks mistyped");
  });
});
