/** Seeded steps in the life of a group of the archives and a newcomer, and how they are run. */
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { COORDINATOR, GROUPED, type Grouped, GroupModel, OWNERS } from "./group-model.ts";
import type { Member } from "./member.ts";
import { insertedAtRandom } from "./mirror-steps.ts";

export const GROUP = "heritage";
export const SPACE = 2 ** 30;
/** Kills, partitions and restores make members lost. */
export const GRACE_SECONDS = 15;

/** The newcomer has the number after that of the last archive. */
export type GroupStep =
  | { readonly kind: "group-form" }
  | { readonly kind: "group-upload"; readonly collection: Grouped; readonly file: number }
  | { readonly kind: "group-copies"; readonly collection: Grouped; readonly copies: number }
  /** Both by the owner of `shared`. */
  | { readonly kind: "group-approve"; readonly isApproved: boolean }
  | { readonly kind: "group-restrict"; readonly isRestricted: boolean }
  | { readonly kind: "group-space"; readonly member: number; readonly space: number }
  | { readonly kind: "group-leave" | "group-rejoin"; readonly member: number };

export const isGroupStep = (step: { readonly kind: string }): step is GroupStep => step.kind.startsWith("group-");

const samples: SampleFile[] = [];

export function groupFile(file: number): SampleFile {
  samples[file] ??= sampleFile({ name: `grouped${file}`, pages: 1 });
  return samples[file];
}

/** One member at a time leaves, and one offers no space. Some do so until the archives have settled. Pure. */
export function withGroupSteps<S>(
  rounds: readonly (readonly S[])[],
  random: () => number,
  archives: number,
): readonly (readonly (S | GroupStep)[])[] {
  const below = (count: number): number => Math.floor(random() * count);
  const [first = [], ...later] = rounds;
  let files = 0;
  let postponed: readonly GroupStep[] = [];
  const upload = (collection: Grouped): GroupStep => ({ kind: "group-upload", collection, file: files++ });
  const start: readonly GroupStep[] = [{ kind: "group-form" }, ...GROUPED.map(upload)];
  const mix = (round: readonly S[]) => {
    // The owners stay.
    const leaver = GROUPED.length + below(archives + 1 - GROUPED.length);
    const member = below(archives + 1);
    const changes: readonly (readonly [GroupStep, GroupStep])[] = [
      [
        { kind: "group-leave", member: leaver },
        { kind: "group-rejoin", member: leaver },
      ],
      [
        { kind: "group-space", member, space: 0 },
        { kind: "group-space", member, space: SPACE },
      ],
      [
        { kind: "group-approve", isApproved: false },
        { kind: "group-approve", isApproved: true },
      ],
      [
        { kind: "group-restrict", isRestricted: true },
        { kind: "group-restrict", isRestricted: false },
      ],
    ];
    const lasting = changes.filter(() => random() < 0.5);
    const sequences: readonly (readonly GroupStep[])[] = [
      ...changes.map((pair) => (lasting.includes(pair) ? [pair[0]] : pair)),
      ...GROUPED.map((collection) => [upload(collection), upload(collection)]),
      [{ kind: "group-copies", collection: random() < 0.5 ? "shared" : "sealed", copies: 2 + below(3) }],
    ];
    const before = postponed;
    postponed = lasting.map(([, undoing]) => undoing);
    const mixed = sequences.reduce<readonly (S | GroupStep)[]>((all, one) => insertedAtRandom(all, one, random), round);
    return [...before, ...mixed];
  };
  return [[...start, ...first], ...later.map(mix)];
}

export class ConsortiumGroup {
  readonly model = new GroupModel();
  /** The archives, and then the newcomer. */
  readonly members: readonly Member[];

  constructor(archives: readonly Member[], newcomer: Member) {
    this.members = [...archives, newcomer];
  }

  get newcomer(): number {
    return this.members.length - 1;
  }

  member(at: number): Member {
    return this.members[at] as Member;
  }

  async run(step: GroupStep): Promise<void> {
    const { model } = this;
    const owner = OWNERS["collection" in step ? step.collection : "shared"];
    const member = this.member("member" in step ? step.member : owner);
    const { dataDir } = await member.start();
    switch (step.kind) {
      case "group-form":
        return this.#form();
      case "group-upload":
        model.upload(step.file, step.collection);
        return upload(member, step.collection, groupFile(step.file));
      case "group-copies":
        model.hasFewerCopies = true;
        return setCopies(member, step.collection, step.copies);
      case "group-restrict":
        await sendNodeCommand(dataDir, "collection-set", {
          name: "shared",
          access: step.isRestricted ? "Private" : "Public",
        });
        return model.restrict(step.isRestricted);
      case "group-approve":
        return this.#approve(step.isApproved);
      case "group-space":
        return void (await sendNodeCommand(dataDir, "group-set", { name: GROUP, space: step.space }));
      case "group-leave":
        model.leaver = step.member;
        return this.#leave(step.member);
      case "group-rejoin":
        model.leaver = undefined;
        // The coordinator may be down, blocked or catching up. The member tries again when the archives settle.
        return this.rejoin(step.member).catch((error: unknown) => console.log(`rejoining failed: ${String(error)}`));
    }
  }

  /** Does nothing for a member. */
  async rejoin(at: number): Promise<void> {
    const { dataDir } = await this.member(at).start();
    const { state, space } = await this.stateOf(at);
    if (state === "Leaving") await sendNodeCommand(dataDir, "group-stay", { name: GROUP });
    else if (state !== "Member") await this.#join(at, space);
    if (state !== "Member" && at === this.newcomer) this.model.storedAt(at).clear();
  }

  /** An owner that has not heard the farewell of a member counts on its copies until its administrator does this. */
  async confirmRemoval(at: number, departed: number): Promise<void> {
    const { nodeIds } = this.member(departed);
    const { members } = await this.view(at);
    const member = members.find(({ nodeId, departure }) => nodeIds.has(nodeId) && departure === "removed")?.nodeId;
    if (member === undefined) return;
    await sendNodeCommand(this.member(at).dataDir, "group-remove-member", { name: GROUP, member });
  }

  async view(at: number) {
    return sendNodeCommand((await this.member(at).start()).dataDir, "group-show", { name: GROUP });
  }

  async stateOf(at: number) {
    const { state, settings } = await this.view(at);
    return { state, space: settings.space };
  }

  async #form(): Promise<void> {
    const { dataDir } = this.member(COORDINATOR);
    await sendNodeCommand(dataDir, "group-create", { name: GROUP, space: SPACE, graceSeconds: GRACE_SECONDS });
    for (const at of this.members.keys()) if (at !== COORDINATOR) await this.#join(at, SPACE);
    await sendNodeCommand(dataDir, "group-set", { name: GROUP, consent: { opening: true } });
    // The snapshots must have the whole list, or a rollback would lose members that know nothing of it.
    const haveList = async () =>
      (await Promise.all(this.members.map((_member, at) => this.view(at)))).every(
        ({ members }) => members.length === this.members.length,
      );
    await waitUntil("all members to have the list", haveList, { deadlineMs: 120_000, everyMs: 500 });
    for (const name of GROUPED) {
      const owner = this.member(OWNERS[name]);
      await sendNodeCommand(owner.dataDir, "collection-add", {
        name,
        access: name === "sealed" ? "Private" : "Public",
      });
      // The newcomer is needed for the copies of both.
      await setCopies(owner, name, this.members.length);
    }
  }

  /** The owner of `sealed` approves only the archives that are its peers already. */
  async #join(at: number, space: number): Promise<void> {
    const { dataDir } = await this.member(at).start();
    const { text: invitation } = await sendNodeCommand(this.member(COORDINATOR).dataDir, "group-invite", {
      name: GROUP,
    });
    if (at === this.newcomer) this.model.approve(true);
    const approve = this.members.slice(0, this.newcomer).map(({ nodeId }) => nodeId);
    const choices = { space, consent: { opening: true }, ...(at === OWNERS.sealed && { approve }) };
    await sendNodeCommand(dataDir, "group-join", { invitation, ...choices });
  }

  /** The newcomer deletes its copies. It is refused that while fewer copies wait for its consent, and then keeps them. */
  async #leave(at: number): Promise<void> {
    const leave = (deleteCopies: boolean) =>
      sendNodeCommand(this.member(at).dataDir, "group-leave", { name: GROUP, collections: "Keep", deleteCopies });
    await leave(at === this.newcomer).catch((error: unknown) => {
      if (!(this.model.hasFewerCopies && String(error).includes("wants fewer copies; decide on that first")))
        throw error;
      return leave(false);
    });
  }

  /** Only a member can be approved. */
  async #approve(isApproved: boolean): Promise<void> {
    const { nodeId: member } = this.member(this.newcomer);
    const { dataDir } = this.member(COORDINATOR);
    const isMember = async () => (await this.view(COORDINATOR)).members.some(({ nodeId }) => nodeId === member);
    await sendNodeCommand(dataDir, isApproved ? "group-approve" : "group-unapprove", { name: GROUP, member }).then(
      () => this.model.approve(isApproved),
      async (error: unknown) => {
        if (await isMember()) throw error;
      },
    );
  }
}

async function setCopies({ dataDir }: Member, name: Grouped, copies: number): Promise<void> {
  await sendNodeCommand(dataDir, "collection-set", { name, fields: { group: GROUP, minCopies: String(copies) } });
}

async function upload(owner: Member, collection: Grouped, { bytes: body }: SampleFile): Promise<void> {
  const request = { method: "POST", body, headers: { "content-type": "application/warc" } };
  const reply = await owner.call("staff", `/api/v1/collections/${collection}/warcs`, request);
  if (reply.status !== 201) throw new Error(`group-upload returned ${reply.status}: ${String(reply.body)}`);
}
