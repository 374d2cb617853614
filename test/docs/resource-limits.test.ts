/** The values in the installation guide give each container of an archive what Kyverno's `require-requests-limits` asks for. */
import { readFileSync } from "node:fs";
import type { ArchiveDefaults } from "@archivestream/crds";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { withDefaults } from "../../operator/src/controllers/archive-node/defaults.ts";
import { effectiveNode } from "../../operator/src/controllers/archive-node/effective.ts";
import { browserStatefulSet } from "../../operator/src/controllers/archive-node/resources/browser.ts";
import { podTemplate } from "../../operator/src/controllers/archive-node/resources/pod-template.ts";
import { archiveNode } from "../testkit/operator/archive-node-builder.ts";
import { NEW_NODE_FACTS, SETTINGS } from "../testkit/operator/archive-node-status.ts";

test("the pods of an archive and of its browser have requests and a memory limit", () => {
  const guide = readFileSync(new URL("../../docs/operate/install.md", import.meta.url), "utf8");
  const [values = ""] = /^archiveDefaults:\n[^`]*/m.exec(guide) ?? [];
  const { archiveDefaults } = parse(values) as { archiveDefaults: ArchiveDefaults };
  const { spec } = withDefaults(archiveNode(), archiveDefaults, NEW_NODE_FACTS);
  const node = effectiveNode(archiveNode({ spec }), SETTINGS);

  const amount: unknown = expect.any(String);
  const containers = [{ resources: { requests: { cpu: amount, memory: amount }, limits: { memory: amount } } }];
  const browser = browserStatefulSet(node, SETTINGS, "id")["spec"] as { template: { spec: object } };
  for (const pod of [podTemplate(node, "digest").spec, browser.template.spec]) {
    expect(pod).toMatchObject({ containers });
    expect(pod).not.toHaveProperty("initContainers.0");
  }
});
