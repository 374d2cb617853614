/** Secrets, a group and a source that copies its files: what releases since 39c6209b store in addition. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { enterSecrets, expectWebhookToWork, SECRET_WORD, usableLogins } from "../../testkit/clients/entered-secrets.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { grown, sourceFolder } from "../../testkit/samples/source-folder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";

const PATIENTLY = { timeout: 120_000, interval: 200 };
const GROUP = { name: "heritage", space: 2 ** 30, approveAll: true };
const COLLECTION = "papers";
const SIGNED_PATH = `/a.warc?sig=${SECRET_WORD}`;
const fileOf = (name: string) => sampleFile({ name, pages: 1 });

export async function storedSecrets(cleanUp: AsyncDisposableStack) {
  const site = cleanUp.use(await startWebsite({ "/": "<p>Club</p>", [`/hook/${SECRET_WORD}`]: "ok" }));
  return {
    allowInBrowser: { hosts: [new URL(site.url).host] },
    async fill(node: TestNode): Promise<void> {
      await enterSecrets(node, site);
      const stored = await readFile(join(node.dataDir, "secrets.json"), "utf8");
      for (const kind of ["login", "crawl", "notification", "source"]) expect(stored).toContain(`"${kind}"`);
    },
    async expectUsable(node: TestNode): Promise<void> {
      expect(await usableLogins(node)).toEqual(["club"]);
      const admin = await logIn(node);
      await expectWebhookToWork(admin, site);
      expect((await admin.get("/state")).text).not.toContain("must be entered again");
      const before = site.asked.length;
      await sendNodeCommand(node.dataDir, "source-check", { name: "signed" });
      await vi.waitFor(() => expect(site.asked.slice(before)).toContain(SIGNED_PATH), PATIENTLY);
    },
  };
}

export async function copyingSource(cleanUp: AsyncDisposableStack) {
  const short = fileOf("growing");
  const folder = cleanUp.use(await sourceFolder(short));
  const source = { ...folder.source, name: "copying", inPlace: false };
  return {
    source,
    file: short,
    /** The source replaces only a file that it remembers to have imported. */
    async expectToReplaceGrownFile(node: TestNode): Promise<void> {
      await using api = new NodeArchive(node);
      const long = grown(short, "appended");
      await folder.put(long);
      await vi.waitFor(async () => {
        await sendNodeCommand(node.dataDir, "source-check", { name: source.name });
        const hashes = await api.hashes();
        expect([short, long].map(({ sha256 }) => hashes.includes(sha256))).toEqual([false, true]);
      }, PATIENTLY);
    },
  };
}

/** Each of the two keeps a collection of the other. */
export async function formGroup(founder: TestNode, member: TestNode): Promise<void> {
  await sendNodeCommand(founder.dataDir, "group-create", GROUP);
  const { text: invitation } = await sendNodeCommand(founder.dataDir, "group-invite", { name: GROUP.name });
  await sendNodeCommand(member.dataDir, "group-join", { ...GROUP, invitation });
  for (const { dataDir } of [founder, member]) {
    await sendNodeCommand(dataDir, "collection-add", { name: COLLECTION, access: "Public" });
    await sendNodeCommand(dataDir, "collection-set", {
      name: COLLECTION,
      fields: { group: GROUP.name, minCopies: "2" },
    });
  }
  await expectGroupToCopy(founder, member, "first");
}

export async function expectGroupToCopy(one: TestNode, other: TestNode, name: string): Promise<void> {
  const copy = async (owner: TestNode, holder: TestNode, { bytes, sha256 }: SampleFile) => {
    await using api = new NodeArchive(owner);
    await using atHolder = new NodeArchive(holder);
    expect((await api.upload(bytes, COLLECTION)).status).toBe(201);
    const path = `/api/v1/collections/${COLLECTION}-${owner.nodeId.slice(0, 8)}/warcs/${sha256}`;
    await vi.waitFor(async () => expect((await atHolder.get(path)).status).toBe(200), PATIENTLY);
  };
  await Promise.all([copy(one, other, fileOf(`${name}out`)), copy(other, one, fileOf(`${name}in`))]);
}

/** What does not depend on whether the other member runs. */
export async function storedGroup({ dataDir }: TestNode): Promise<object> {
  const group = await sendNodeCommand(dataDir, "group-show", { name: GROUP.name });
  const { id, state, coordinator, settings, members } = group;
  const mirrors = await sendNodeCommand(dataDir, "mirror-list", {});
  return {
    id,
    state,
    coordinator,
    settings,
    members: members.map(({ nodeId, isApproved }) => ({ nodeId, isApproved })),
    copies: mirrors.map(({ status }) => status.name),
  };
}
