/**
 * This version restores and continues the backups of each release. The last release also restores those of this version.
 *
 * @module-tag system
 * @module-tag gate
 */

import { cp } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE, releasesSince } from "../../../tools/cluster/releases.mjs";
import { saveLogin, usableLogins } from "../../testkit/clients/entered-secrets.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { type ConfiguredNode, configuredNode } from "../../testkit/nodes/node-config.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const BLOCKED = "b".repeat(64);
const GROUP = { name: "heritage", space: 2 ** 30 };
/** The releases before and after f827afeb cover it here, and `released-folders.test.ts` restores its backups. */
const ONLY_IN_FULL = ["d9011c4e", "f827afeb"];
const keysOf = ({ configFile }: ConfiguredNode) => join(dirname(configFile), "keys");

for (const commit of releasesSince("d9011c4e")) {
  // Earlier releases kept blocks outside the journal, so their backups have none.
  const hasBlocks = releasesSince("9619e632").includes(commit);
  const hasSecretsAndGroups = releasesSince("39c6209b").includes(commit);
  test.skipIf(S3_PROGRAM === undefined)(
    `backups of ${commit} are restored, counted and continued`,
    { tags: ONLY_IN_FULL.includes(commit) ? ["full"] : [], timeout: 10 * 60_000 },
    async () => {
      await using s3 = await s3Bucket();
      await using folder = await tempDir("released-backups");
      const released = { program: await releasedProgram(commit) };
      const backup = { destination: s3.secrets.all, schedule: "0 0 29 2 *" };
      const restoreFrom = s3.secrets.all;
      const [first, second] = [sampleFile({ name: "first", pages: 1 }), sampleFile({ name: "second", pages: 1 })];
      const [old, other] = [join(folder.path, "old"), join(folder.path, "other")];
      await using config = await configuredNode({ dataDir: old, backup });
      const backUp = async () => expect(await runNodeCommand("backup", "--data", old)).toMatchObject({ exitCode: 0 });
      const addSettings = async () => {
        if (hasBlocks) await sendNodeCommand(old, "peer-block", { nodeId: BLOCKED });
        if (!hasSecretsAndGroups) return;
        await saveLogin({ dataDir: old }, "club");
        await sendNodeCommand(old, "group-create", GROUP);
      };
      const restored = async (name: string, version: object) => {
        const dataDir = join(other, name);
        await using empty = await configuredNode({ dataDir, restoreFrom });
        // Only the same identity can read the secrets.
        if (hasSecretsAndGroups) await cp(keysOf(config), keysOf(empty), { recursive: true });
        await using node = await startArchiveNode({ ...version, dataDir, args: ["--config", empty.configFile] });
        await using archive = new NodeArchive(node);
        if (hasBlocks) expect(await peersOf(node)).toMatchObject([{ node_id: BLOCKED, admission: "blocked" }]);
        if (hasSecretsAndGroups) {
          expect(await usableLogins(node)).toEqual(["club"]);
          expect(await sendNodeCommand(dataDir, "group-list", {})).toMatchObject([{ settings: GROUP }]);
        }
        return await archive.hashes();
      };
      for (const [version, file] of [
        [released, first],
        [{}, second],
      ] as const) {
        await using node = await startArchiveNode({ ...version, dataDir: old, args: ["--config", config.configFile] });
        await using archive = new NodeArchive(node);
        await archive.upload(file.bytes);
        if (version === released) await addSettings();
        await backUp();
        if (version === released) expect(await restored("current", {})).toEqual([first.sha256]);
        else expect((await config.status()).backup?.backups).toMatchObject([{ files: 2 }, { files: 1 }]);
      }
      const restoring = commit === LAST_RELEASE ? released : {};
      expect(await restored("continued", restoring)).toEqual([second.sha256, first.sha256]);
    },
  );
}
