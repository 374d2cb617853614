import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { NEW_NODE_FACTS, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { DocumentIssuer } from "../documents.ts";
import { type EffectiveNode, effectiveNode } from "../effective.ts";
import { plan } from "../plan.ts";

const webhook = { secretRef: { name: "chat" } };
const email = { secretRef: { name: "mail" }, from: "archive@example.org", to: ["ann@example.org"] };

function planned(notifications: NonNullable<EffectiveNode["spec"]["notifications"]>) {
  const node = effectiveNode(archiveNode({ spec: { notifications, version: "0.0.1" } }), SETTINGS);
  const stored = { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 };
  const createdAt = "2026-11-24T00:00:00Z";
  const documents = new DocumentIssuer().issue({ node, stored, createdAt, now: new Date(createdAt) });
  const { apply, pods } = plan({ node, observed: NEW_NODE_FACTS, documents, settings: SETTINGS });
  const data = apply.find(({ metadata }) => metadata.name === "alpha-config")?.["data"] as Record<string, string>;
  return {
    config: JSON.parse(Object.values(data)[0] ?? "") as { readonly notifications?: object },
    pods: JSON.stringify(pods),
    policy: JSON.stringify(apply.find(({ kind }) => kind === "NetworkPolicy")),
  };
}

test("the configuration names the files of the Secrets that pods of a released image mount", () => {
  const { config, pods } = planned({ webhook, email });
  const folder = "/etc/archive-node/notifications";
  expect(config.notifications).toEqual({
    webhookFile: `${folder}/webhook/url`,
    email: { serverFile: `${folder}/email/url`, from: email.from, to: email.to },
  });
  for (const [channel, secret] of Object.entries({ webhook: "chat", email: "mail" })) {
    expect(pods).toContain(`{"name":"notifications-${channel}","mountPath":"${folder}/${channel}","readOnly":true}`);
    expect(pods).toContain(
      `"notifications-${channel}","secret":{"secretName":"${secret}","items":[{"key":"url","path":"url"}]`,
    );
  }
});

test("the format of the webhook and the name for the mail server reach the pods", () => {
  const heloName = "out.example.org";
  const { config } = planned({ webhook: { ...webhook, format: "Teams" }, email: { ...email, heloName } });
  expect(config.notifications).toMatchObject({ webhookFormat: "teams", email: { heloName } });
});

test("the ports for mail are open only with e-mail, and an empty field changes nothing", () => {
  expect(planned({ email }).policy).toMatch(/"port":465\}.*"port":587\}/);
  expect(planned({ webhook }).policy).not.toMatch(/"port":(?:465|587)\}/);
  expect(planned({}).config).not.toHaveProperty("notifications");
});
