/**
 * Real nodes in one FederationGroup, without an API server. The operator's own functions turn the manifest into their
 * settings, and their reports into conditions.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveNode, FederationGroup, FederationGroupSpec } from "@archivestream/crds";
import { expect } from "vitest";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import { SETTINGS_VARIABLES } from "../../../node/src/contract/config/variables.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { SETTINGS_FILE } from "../../../node/src/contract/documents/settings-files.ts";
import type { AdminGroups } from "../../../node/src/contract/reports/groups-report.ts";
import { groupVerdicts } from "../../../operator/src/controllers/federation-group/conditions.ts";
import { membershipsOf } from "../../../operator/src/model/group-memberships.ts";
import { runCommandInProcess } from "../clients/node-command.ts";
import type { NodeArchive } from "../clients/uploads.ts";
import { GROUP } from "../federation/group-archives.ts";
import { type OperatedMember, operatedArchive } from "../nodes/operated-archive.ts";
import { tempDir } from "../temp-dir.ts";

const namespace = "archives";

interface Pod extends OperatedMember {
  readonly id: string;
  readonly folder: string;
  api: NodeArchive;
}

export class OperatedGroup {
  readonly #pods = new Map<string, Pod>();
  #sequence = 0;

  async create(cleanUp: AsyncDisposableStack, name: string): Promise<void> {
    const folder = cleanUp.use(await tempDir(name)).path;
    const credentials = join(folder, "credentials");
    await mkdir(credentials);
    const environment = { [SETTINGS_VARIABLES.document]: folder, [SETTINGS_VARIABLES.credentials]: credentials };
    const [member] = cleanUp.use(await operatedArchive(1, {}, () => environment)).members as [OperatedMember];
    await this.#store(folder, [], []);
    const api = await member.start();
    await writeFile(join(folder, "token"), member.place.node.token);
    this.#pods.set(name, { ...member, folder, api, id: member.place.node.nodeId });
  }

  pod(name: string): Pod {
    const pod = this.#pods.get(name);
    if (pod === undefined) throw new Error(`no ArchiveNode ${name}`);
    return pod;
  }

  /** @param collections - those that each ArchiveNode declares */
  async apply(spec: FederationGroupSpec, collections: Readonly<Record<string, readonly object[]>>): Promise<void> {
    const group = { metadata: { namespace, name: GROUP }, spec } as FederationGroup;
    for (const [name, { folder, client }] of this.#pods) {
      const memberships = membershipsOf(
        { namespace, name },
        {
          node: (metadata) => ({ metadata, spec: {}, status: { nodeID: this.pod(metadata.name).id } }) as ArchiveNode,
          ...{ group: () => group, at: () => [group], watches: () => true, credentialsFolder: folder },
        },
      );
      const entries = JSON.stringify(memberships.flatMap(({ entry }) => entry ?? [])).replaceAll(
        /https:\/\/(\w+)\.archives\.svc[^/"]*/g,
        (_service, node: string) => this.pod(node).url,
      );
      const body = await this.#store(folder, JSON.parse(entries) as object[], collections[name] ?? []);
      const headers = { "content-type": "application/json" };
      await Promise.allSettled([client.call(ADMIN_PATHS.settings, { method: "PUT", headers, body })]);
    }
  }

  /** By type, as they follow from the report of one ArchiveNode, and those of members without an object of their own. */
  async conditions(name: string, members: readonly string[] = []) {
    const inline = await Promise.all(members.map((member) => this.#at(member)));
    const verdicts = groupVerdicts({ own: await this.#at(name), inline, listing: undefined, isInvited: false });
    return Object.fromEntries(verdicts.map((verdict) => [verdict.type, verdict]));
  }

  async #at(name: string) {
    const [report] = ((await this.pod(name).client.call(ADMIN_PATHS.groups)).json as AdminGroups).groups;
    return { namespace, name, report, refusal: undefined, silence: undefined, isCurrent: true };
  }

  /** Runs `kubectl archive WORD NAME ...` as the plugin does: with the archive's token, over its web port. */
  async run(line: string): Promise<string> {
    const [word = "", name = "", ...rest] = line.replace("kubectl archive ", "").split(" ");
    const { webUrl, folder } = this.pod(name);
    const result = await runCommandInProcess(word, ...rest, "--server", webUrl, "--token-file", join(folder, "token"));
    expect(result.exitCode, `${line}: ${result.stderr}${result.stdout}`).toBe(0);
    return result.stdout;
  }

  async #store(folder: string, groups: readonly object[], declared: readonly object[]): Promise<string> {
    const rules = { access: "Public", embargoSeconds: 0, exclude: [] };
    const collections = [{ name: "default" }, ...declared].map((one) => ({ ...rules, ...one }));
    const entries = { collections, crawls: [], sources: [], notifications: [], roles: [], groups };
    const content = { uid: "first", entries, seedLists: {}, credentials: {} };
    const issue = { sequence: ++this.#sequence, issuedAt: "2026-11-24T00:00:00Z", digest: documentDigest(content) };
    const body = JSON.stringify({ ...content, ...issue });
    await writeFile(join(folder, SETTINGS_FILE), body);
    return body;
  }
}
