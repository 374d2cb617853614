import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { NEW_NODE_FACTS, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { DocumentIssuer } from "../documents.ts";
import { type EffectiveNode, effectiveNode } from "../effective.ts";
import { plan } from "../plan.ts";
import { notificationsOf } from "../settings/entries.ts";

const webhook = { secretRef: { name: "chat" } };
const email = { secretRef: { name: "mail" }, from: "archive@example.org", to: ["ann@example.org"] };

function planned(notifications: NonNullable<EffectiveNode["spec"]["notifications"]>) {
  const node = effectiveNode(archiveNode({ spec: { notifications } }), SETTINGS);
  const stored = { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 };
  const createdAt = "2026-11-24T00:00:00Z";
  const documents = new DocumentIssuer().issue({ node, stored, createdAt, now: new Date(createdAt) });
  const { apply } = plan({ node, observed: NEW_NODE_FACTS, documents, settings: SETTINGS });
  return {
    entry: notificationsOf(node.spec),
    policy: JSON.stringify(apply.find(({ kind }) => kind === "NetworkPolicy")),
  };
}

test("the entry names the files of the Secrets", () => {
  const folder = "/run/archive-node/credentials";
  expect(planned({ webhook, email }).entry).toEqual({
    webhookFile: `${folder}/chat/url`,
    email: { serverFile: `${folder}/mail/url`, from: email.from, to: email.to },
  });
});

test("the format of the webhook and the name for the mail server reach the pods", () => {
  const heloName = "out.example.org";
  const { entry } = planned({ webhook: { ...webhook, format: "Teams" }, email: { ...email, heloName } });
  expect(entry).toMatchObject({ webhookFormat: "teams", email: { heloName } });
});

test("the ports for mail are open only with e-mail, and an empty field changes nothing", () => {
  expect(planned({ email }).policy).toMatch(/"port":465\}.*"port":587\}/);
  expect(planned({ webhook }).policy).not.toMatch(/"port":(?:465|587)\}/);
  expect(planned({}).entry).toBeUndefined();
});
