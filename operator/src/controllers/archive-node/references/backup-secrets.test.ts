import type { ArchiveNodeSpec } from "@archivestream/crds";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { BackupSecrets } from "./backup-secrets.ts";

const encode = (text: string) => Buffer.from(text).toString("base64");
const PLACE = { endpoint: encode("https://s3.example:9000"), bucket: encode("backups") };
const AZURE = { ...PLACE, provider: encode("azure") };
const azureIdentity = { clientID: "00000000-0000-0000-0000-000000000001" };
const webIdentity = { roleARN: "arn:aws:iam::1:role/archive" };

function find(data: Readonly<Record<string, string>>, podTemplate: ArchiveNodeSpec["podTemplate"]) {
  const watch = { want: () => {}, forget: () => {}, version: () => "1", isLive: () => true };
  const secrets = new BackupSecrets({ read: async () => ({ data }), watch });
  const spec = {
    backup: { destinationRef: { name: "bucket" } },
    ...(podTemplate === undefined ? {} : { podTemplate }),
  };
  return secrets.of(archiveNode({ spec }), AbortSignal.timeout(10_000));
}

test.each([
  ["its role", PLACE, { webIdentity }],
  ["the role of a ServiceAccount that the user made", PLACE, { serviceAccountName: "archive" }],
  ["a SAS token", { ...AZURE, "sas-token": encode("sig=a") }, undefined],
  ["its workload identity", AZURE, { azureIdentity }],
  ["keys from Rook", { ...PLACE, AWS_ACCESS_KEY_ID: encode("a"), AWS_SECRET_ACCESS_KEY: encode("b") }, undefined],
  ["access keys", { ...PLACE, "access-key-id": encode("a"), "secret-access-key": encode("b") }, undefined],
])("a node can be backed up with %s", async (_name, data, podTemplate) => {
  expect(await find(data, podTemplate)).toMatchObject({ servers: [{ port: 9000 }], problem: undefined });
});

test("a missing Secret of restoreFrom is reported", async () => {
  const watch = { want: () => {}, forget: () => {}, version: () => "", isLive: () => true };
  const secrets = new BackupSecrets({ read: async () => undefined, watch });
  const node = archiveNode({ spec: { restoreFrom: { backupRef: { name: "bucket" } } } });
  expect(await secrets.of(node, AbortSignal.timeout(10_000))).toMatchObject({
    problem: undefined,
    restoreProblem: { reason: "SecretNotFound", message: expect.stringContaining("restoreFrom.backupRef") as string },
  });
});

test.each([
  ["no keys and no role", PLACE, undefined, "has no access-key-id, secret-access-key"],
  ["only a role of another provider", AZURE, { webIdentity }, "has no account-key or sas-token"],
  ["an unknown provider", { ...PLACE, provider: encode("Blob") }, { webIdentity }, "set it to S3 or Azure"],
  [
    "half of Rook's keys",
    { ...PLACE, AWS_ACCESS_KEY_ID: encode("a") },
    { webIdentity },
    "has no AWS_SECRET_ACCESS_KEY",
  ],
  [
    "half of each set",
    { ...PLACE, "access-key-id": encode("a"), AWS_SECRET_ACCESS_KEY: encode("b") },
    undefined,
    "has no secret-access-key",
  ],
  ["half of the keys", { ...PLACE, "access-key-id": encode("a") }, { webIdentity }, "has no secret-access-key"],
])("a Secret with %s is reported", async (_name, data, podTemplate, message) => {
  const problem = { reason: "SecretInvalid", message: expect.stringContaining(message) as string };
  expect(await find(data, podTemplate)).toMatchObject({ problem });
});
