/** The archives of a group that loses members, and how its steps are run. No step gives a consent that the manual does not ask for. */
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { GRACE_SECONDS, GROUP, SPACE } from "./group-steps.ts";
import { promote, rotateKey } from "./later-life.ts";
import {
  ARCHIVES,
  COPIES,
  FOUNDED,
  FOUNDER,
  LossModel,
  NAMES,
  type Name,
  type Preserved,
  UNGROUPED,
  WITNESS,
} from "./loss-model.ts";
import type { ContentStep, LossStep, MemberStep } from "./loss-steps.ts";
import { harm, Member } from "./member.ts";
import type { Surroundings } from "./surroundings.ts";

const SOON = { deadlineMs: 120_000, everyMs: 1_000 };
/** More than any collection has takedowns. */
const FIRST_FILE_PAGES = 6;

export const titleOf = (name: Name): string => `The ${name} of Ferndale`;
export const archiveName = (at: number): string => `Library ${at}`;

const samples = new Map<string, SampleFile>();

export function preservedFile(collection: string, file: number): SampleFile {
  const name = `${collection}${file}`;
  const sample = samples.get(name) ?? sampleFile({ name, pages: file === 0 ? FIRST_FILE_PAGES : 1 });
  samples.set(name, sample);
  return sample;
}

/** What an archive was seen to have of a collection. It keeps all that unless it loses its volume. */
interface Seen {
  /** The local names under which it had the files, as in the links of its readers. */
  readonly names: Set<string>;
  readonly files: Set<number>;
}

export class LossGroup implements AsyncDisposable {
  readonly members: Member[] = [];
  readonly model = new LossModel();
  /** The permanent link of the first page, from before any loss. */
  readonly citations = new Map<Name, string>();
  readonly #seen = new Map<string, Seen>();
  readonly #namesInTrash = new Map<Name, string>();
  readonly #cleanUp = new AsyncDisposableStack();

  member(at: number): Member {
    return this.members[at] as Member;
  }

  seenAt(at: number, name: Name): Seen {
    const seen = this.#seen.get(`${at}/${name}`) ?? { names: new Set(), files: new Set() };
    this.#seen.set(`${at}/${name}`, seen);
    return seen;
  }

  view(at: number) {
    return sendNodeCommand(this.member(at).dataDir, "group-show", { name: GROUP });
  }

  async start({ prepare }: Surroundings): Promise<void> {
    const { path } = this.#cleanUp.use(await tempDir("consortium"));
    for (const at of ARCHIVES) {
      await mkdir(join(path, String(at)));
      const member = new Member(join(path, String(at)), await freePort(), [], "grouped");
      this.members.push(this.#cleanUp.adopt(member, (one) => one.kill()));
      prepare?.(member);
      await sendNodeCommand((await member.start()).dataDir, "appearance-set", { fields: { name: archiveName(at) } });
    }
    await this.#form();
    for (const name of NAMES) {
      const { owner, access } = FOUNDED[name];
      const settings = { access, group: GROUP, copies: { minCopies: COPIES }, description: { title: titleOf(name) } };
      await sendNodeCommand(this.member(owner).dataDir, "collection-add", { name, ...settings });
    }
    await sendNodeCommand(this.member(WITNESS).dataDir, "collection-add", { name: UNGROUPED, access: "Public" });
    await upload(this.member(WITNESS), UNGROUPED, preservedFile(UNGROUPED, 0));
  }

  /** Runs the step, and records it in the model. */
  run(step: LossStep): Promise<void> {
    return "at" in step ? this.#changeMember(step) : this.#changeContent(step);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanUp.disposeAsync();
  }

  async #form(): Promise<void> {
    const founder = this.member(FOUNDER).dataDir;
    await sendNodeCommand(founder, "group-create", { name: GROUP, space: SPACE, graceSeconds: GRACE_SECONDS });
    for (const { dataDir } of this.members.filter((_member, at) => at !== FOUNDER)) {
      const { text: invitation } = await sendNodeCommand(founder, "group-invite", { name: GROUP });
      await sendNodeCommand(dataDir, "group-join", { invitation, space: SPACE });
    }
    for (const [at, { dataDir }] of this.members.entries()) {
      await waitUntil(
        "the list of members",
        async () => (await this.view(at)).members.length === ARCHIVES.length,
        SOON,
      );
      for (const { nodeId: member } of (await this.view(at)).members.filter((one) => one.awaitsApproval))
        await sendNodeCommand(dataDir, "group-approve", { name: GROUP, member });
    }
  }

  async #changeMember(step: MemberStep): Promise<void> {
    const member = this.member(step.at);
    switch (step.kind) {
      case "lose":
        this.model.lose(step.at);
        return member.kill();
      case "restart":
      case "return":
        this.model.absent.delete(step.at);
        await member.kill();
        return void (await member.start());
      case "promote":
        return void (await promote(member));
      case "rotate-key":
        return rotateKey(member);
      case "rebuild":
        return this.#rebuild(step.at);
      case "adopt":
      case "confirm":
        await this.#decide(step);
        if (step.remove) this.model.removedAt[step.at]?.add(step.lost);
        return this.model[step.kind](step.at, step.lost);
    }
  }

  async #rebuild(at: number): Promise<void> {
    const member = this.member(at);
    const others = this.model.present.filter((one) => one !== at);
    const holder = this.member(others.find((one) => this.seenAt(one, "annals").files.size > 0) ?? at);
    await member.kill();
    await rm(member.dataDir, { recursive: true });
    for (const name of NAMES) this.#seen.delete(`${at}/${name}`);
    await member.start();
    await sendNodeCommand(member.dataDir, "collection-restore", {
      address: `https://127.0.0.1:${holder.port}`,
      space: SPACE,
      approve: others.map((one) => this.member(one).nodeId),
    });
  }

  /** Once the group's page offers it, a single command must do. */
  async #decide({ kind, at, lost, remove }: Extract<MemberStep, { lost: number }>): Promise<void> {
    const { nodeId: member } = this.member(lost);
    const isOffered = async () => {
      const { collections } = (await this.view(at)).lostMembers?.find(({ nodeId }) => nodeId === member) ?? {};
      return collections?.every(({ adopters }) => kind === "adopt" || adopters.length > 0);
    };
    await waitUntil(`archive ${at} to offer to ${kind}`, isOffered, SOON);
    const operation = kind === "adopt" ? "group-adopt" : "group-confirm-adoption";
    await sendNodeCommand(this.member(at).dataDir, operation, { name: GROUP, member, remove });
  }

  async #changeContent(step: ContentStep): Promise<void> {
    const collection = this.model.of(step.name);
    const owner = this.member(collection.owner);
    const local = this.#namesInTrash.get(step.name) ?? (await localName(owner, step.name));
    switch (step.kind) {
      case "upload":
        return upload(owner, local, preservedFile(step.name, collection.files++));
      case "take-down":
        return takeDown(owner, local, collection);
      case "damage":
        collection.isDamaged = true;
        return this.#damage(step.name);
      case "repair":
        collection.isDamaged = false;
        return upload(owner, local, preservedFile(step.name, 0));
      case "trash":
        collection.trashed = step.what;
        this.#namesInTrash.set(step.name, local);
        return void (await useTrash(owner, local, step));
      case "undo":
        collection.trashed = undefined;
        this.#namesInTrash.delete(step.name);
        return void (await useTrash(owner, local, step));
      case "request-takedown":
        return this.#requestTakedown(collection);
      case "hand-back":
        return this.#handBack(collection, local);
    }
  }

  async #damage(name: Name): Promise<void> {
    const having = this.model.present
      .filter((at) => this.seenAt(at, name).files.delete(0))
      .map((at) => this.member(at));
    for (const member of having) await harm(member.pathOf(preservedFile(name, 0)), { kind: "flip", position: 0.5 });
    for (const member of having) await member.verify(await localName(member, name));
  }

  async #requestTakedown(collection: Preserved): Promise<void> {
    const former = this.member(FOUNDED[collection.name].owner);
    const { dataDir } = this.member(collection.owner);
    await takeDown(former, collection.name, collection);
    const address = preservedFile(collection.name, 0).urls[collection.takedowns] ?? "";
    const received = async () =>
      (await sendNodeCommand(dataDir, "withdrawal-request-list", {})).find(({ request }) =>
        JSON.stringify(request).includes(address),
      );
    const { from: peer, id } = (await waitUntil("the takedown to reach the adopter", received, SOON)).request;
    await sendNodeCommand(dataDir, "withdrawal-request-decide", { peer, id, decision: "accept" });
  }

  /** An ordinary handover, to which each holder consents. */
  async #handBack(collection: Preserved, local: string): Promise<void> {
    const { name, owner: from } = collection;
    const to = FOUNDED[name].owner;
    const { dataDir, nodeId: member } = this.member(to);
    await sendNodeCommand(this.member(from).dataDir, "group-hand-over", { name: GROUP, collection: local, member });
    const offered = async () => (await this.view(to)).handovers?.find(({ state }) => state === "offered");
    await sendNodeCommand(dataDir, "group-accept", {
      name: GROUP,
      mirror: (await waitUntil("the offer", offered, SOON)).local,
    });
    for (const at of this.model.present.filter((one) => one !== from && one !== to)) {
      const holder = this.member(at);
      const mirror = { name: await localName(holder, name) };
      const asked = async () =>
        (await sendNodeCommand(holder.dataDir, "mirror-show", mirror)).status.pending.find(
          ({ kind }) => kind === "handover",
        );
      const { id } = await waitUntil(`archive ${at} to ask about the handover`, asked, SOON);
      await sendNodeCommand(holder.dataDir, "mirror-consent", { ...mirror, id });
    }
    collection.owner = to;
  }
}

export const isCopyOf = (name: Name, local: string): boolean => local.split("-")[0] === name;

function localName({ dataDir }: Member, name: Name): Promise<string> {
  const find = async () =>
    (await sendNodeCommand(dataDir, "copies-summaries", {})).find(({ collection }) => isCopyOf(name, collection))
      ?.collection;
  return waitUntil(`the archive to list ${name}`, find, SOON);
}

async function upload(owner: Member, collection: string, { bytes: body }: SampleFile): Promise<void> {
  const request = { method: "POST", body, headers: { "content-type": "application/warc" } };
  const reply = await owner.call("staff", `/api/v1/collections/${collection}/warcs`, request);
  if (reply.status !== 200 && reply.status !== 201)
    throw new Error(`the upload returned ${reply.status}: ${String(reply.body)}`);
}

async function takeDown({ dataDir }: Member, local: string, collection: Preserved): Promise<void> {
  collection.takedowns += 1;
  const address = preservedFile(collection.name, 0).urls[collection.takedowns] ?? "";
  await sendNodeCommand(dataDir, "withdraw-page", { collection: local, address, reason: "asked for" });
}

function useTrash(
  { dataDir }: Member,
  collection: string,
  { kind, name, what }: Extract<ContentStep, { what: unknown }>,
): Promise<unknown> {
  if (what === "collection") {
    if (kind === "undo") return sendNodeCommand(dataDir, "trash-restore-collection", { collection });
    return sendNodeCommand(dataDir, "collection-remove", { name: collection, trash: true });
  }
  const { sha256: hash } = preservedFile(name, what);
  if (kind === "undo") return sendNodeCommand(dataDir, "trash-restore-file", { collection, hash });
  return sendNodeCommand(dataDir, "withdraw", { collection, hash, trash: true });
}
