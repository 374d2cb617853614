import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { withoutSourcesOn } from "../references/source-claims.ts";
import { allowInBrowserOf } from "./allow-in-browser.ts";
import { networkPolicy } from "./network-policy.ts";
import { podVolumes } from "./volumes.ts";

test("pods mount what the browser may use, except for missing claims, and may reach its hosts", () => {
  const hosts = ["minio.storage.svc:9000"];
  const allowInBrowser = { claimNames: ["missing", "scans"], credentialsRefs: [{ name: "partner" }], hosts };
  const node = withoutSourcesOn(["missing"], effectiveNode(archiveNode({ spec: { allowInBrowser } }), SETTINGS));
  const [folder, credentials] = ["volumes/scans", "credentials/partner"].map(
    (path) => `/etc/archive-node/allowed/${path}`,
  );
  expect(allowInBrowserOf(node).allowInBrowser).toEqual({ folders: [folder], credentials: [credentials], hosts });
  expect(podVolumes(node).filter(({ volume }) => volume.name.startsWith("allowed"))).toMatchObject([
    { volume: { persistentVolumeClaim: { claimName: "scans", readOnly: true } }, mount: { mountPath: folder } },
    { volume: { secret: { secretName: "partner", optional: true } }, mount: { mountPath: credentials } },
  ]);
  expect(JSON.stringify(networkPolicy(node, SETTINGS))).toContain('"port":9000');
});
