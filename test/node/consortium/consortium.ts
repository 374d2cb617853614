/** Archives that trust and copy each other over links that can be cut, and the model of what they must do. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { addPeer, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type SampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { CAMPAIGN, type CampaignStep, isCampaignStep, SharedCampaign } from "./campaign-steps.ts";
import { type ClockStep, isClockStep, runClockStep } from "./clock-steps.ts";
import { ConsortiumGroup, type GroupStep, isGroupStep } from "./group-steps.ts";
import { isLifeStep, LaterLife, type LifeStep } from "./later-life.ts";
import { harm, Member } from "./member.ts";
import { isMirrorStep, keptName, type MirrorStep, OWNER, runMirrorStep } from "./mirror-steps.ts";
import { Model, PAGES, type Page } from "./model.ts";
import { MOVE_HOLDERS, MOVER, MoveModel } from "./move-model.ts";
import { isMoveStep, type MoveStep, runMoveStep } from "./move-steps.ts";
import { RuleModel } from "./rule-model.ts";
import { isRuleStep, type RuleStep, runRuleStep } from "./rule-steps.ts";
import type { Place, Step } from "./steps.ts";
import type { Surroundings } from "./surroundings.ts";
import { UndoModel } from "./undo-model.ts";
import { isUndoStep, runUndoStep, type UndoStep } from "./undo-steps.ts";

/** Every page has this word. */
export const COMMON_WORD = "consortium";
export const SITE = "pages.example.org";
const KEPT = { name: keptName(OWNER), access: "Public", embargoSeconds: 0, exclude: [], copies: { minCopies: 3 } };
const RESCUED = { name: CAMPAIGN, access: "Public", embargoSeconds: 0, exclude: [] };
const policyOf = ({ policySeconds }: Size) => ({
  name: "copies",
  include: ["news"],
  intervalSeconds: policySeconds,
  backoff: { minSeconds: 1, maxSeconds: policySeconds },
});

export interface Size {
  readonly archives: number;
  readonly rounds: number;
  /** The interval of the sync policies. */
  readonly policySeconds: number;
  /** Of the campaign's sites. */
  readonly leaseSeconds: number;
}

export const urlOf = ({ file, page }: Page): string => `https://${SITE}/${file}/${page}`;
export const bodyOf = ({ file, page }: Page): string =>
  `<html><title>Page ${file}x${page}</title><p>${COMMON_WORD} text${file}x${page}</p></html>`;

function fileOf(file: number): SampleFile {
  const pages = PAGES.map((page) => ({ file, page }));
  const bytes = gzipEach(
    pages.map((page) => warcRecord({ uri: urlOf(page), block: httpResponse({ body: bodyOf(page) }) })),
  );
  return { bytes, sha256: sha256Of(bytes), urls: pages.map(urlOf), word: COMMON_WORD };
}

export class Consortium implements AsyncDisposable {
  readonly members: Member[] = [];
  /** All that were uploaded so far. */
  readonly files: SampleFile[] = [];
  /** Those of the collection that is mirrored. */
  readonly keptFiles: SampleFile[] = [];
  readonly model: Model;
  readonly campaign: SharedCampaign;
  readonly rules = new RuleModel();
  readonly undo = new UndoModel();
  readonly moves = new MoveModel();
  readonly #size: Size;
  readonly #cleanUp = new AsyncDisposableStack();
  readonly #life: LaterLife;
  readonly #surroundings: Surroundings;
  #group: ConsortiumGroup | undefined;

  constructor(size: Size, surroundings: Surroundings) {
    this.#surroundings = surroundings;
    this.#life = new LaterLife(async () => this.#cleanUp.use(await surroundings.bucket()));
    this.#size = size;
    this.model = new Model(size.archives);
    this.campaign = new SharedCampaign(this.members, this.#cleanUp, size.leaseSeconds);
  }

  get group(): ConsortiumGroup {
    if (this.#group === undefined) throw new Error("the consortium has not started");
    return this.#group;
  }

  member(at: number): Member {
    return this.members[at] as Member;
  }

  /** The archive that has or had this node id. */
  numberOf(nodeId: string | undefined): number {
    return this.members.findIndex(({ nodeIds }) => nodeIds.has(nodeId ?? ""));
  }

  file(file: number): SampleFile {
    this.files[file] ??= fileOf(file);
    return this.files[file];
  }

  async start(): Promise<void> {
    const { path } = this.#cleanUp.use(await tempDir("consortium"));
    for (let at = 0; at < this.#size.archives; at += 1) {
      await mkdir(join(path, String(at)));
      const member = new Member(join(path, String(at)), await freePort(), at === OWNER ? [KEPT, RESCUED] : []);
      this.members.push(this.#cleanUp.adopt(member, (one) => one.kill()));
    }
    await mkdir(join(path, "newcomer"));
    const newcomer = new Member(join(path, "newcomer"), await freePort(), [], "newcomer");
    this.#group = new ConsortiumGroup(
      this.members,
      this.#cleanUp.adopt(newcomer, (one) => one.kill()),
    );
    for (const member of this.group.members) this.#surroundings.prepare?.(member);
    await Promise.all(this.members.map((member) => member.setAccess("own", "Public")));
    for (const member of this.members) {
      for (const to of this.members) if (to !== member) await this.#connect(member, to);
      await sendNodeCommand(member.dataDir, "policy-add", policyOf(this.#size));
    }
  }

  /** Runs the step, and records it in the model if it took effect. */
  async run(
    step: Step | MirrorStep | CampaignStep | LifeStep | RuleStep | UndoStep | GroupStep | MoveStep | ClockStep,
  ): Promise<void> {
    if (isMirrorStep(step)) await runMirrorStep(step, this.members, this.keptFiles);
    else if (isCampaignStep(step)) await this.campaign.run(step);
    else if (isRuleStep(step)) await runRuleStep(step, this.members, this.rules);
    else if (isUndoStep(step)) await runUndoStep(step, this.members, this.undo);
    else if (isGroupStep(step)) await this.group.run(step);
    else if (isMoveStep(step)) await runMoveStep(step, this.members, this.moves);
    else if (isClockStep(step)) await runClockStep(step, this.member(step.at), this.#surroundings);
    else if (isLifeStep(step)) await this.#live(step);
    else if (await this.#perform(step)) this.model.apply(step);
    this.#noteBlocks();
    this.#noteFaults(step);
  }

  #noteBlocks(): void {
    for (const at of this.members.keys()) this.campaign.model.distrust(this.model.of(at).blocked);
    for (const at of this.model.of(OWNER).blocked) {
      this.rules.disturb(at);
      this.campaign.model.blockAtOwner(at);
    }
    for (const at of MOVE_HOLDERS) if (!this.model.arePeers(MOVER, at)) this.moves.disturbed.add(at);
  }

  #noteFaults(step: Parameters<Consortium["run"]>[0]): void {
    if (step.kind === "snapshot") this.moves.snapshot(step.at);
    if (step.kind === "promote") this.moves.promote(step.at);
    if (step.kind === "back-up") this.moves.backUp(step.at);
    if (step.kind === "roll-back" || step.kind === "restore") {
      this.rules.disturb(step.at);
      this.moves.goBack(step.at, step.kind);
      this.group.model.goBack(step.at, step.kind);
    }
    if (!("at" in step) || step.at !== OWNER) return;
    if (step.kind === "snapshot") this.undo.snapshot();
    if (step.kind === "restore") this.undo.isDisturbed = true;
    if (step.kind === "promote") this.undo.promote();
    if (step.kind !== "roll-back") return;
    this.rules.rollBackOwner();
    this.undo.rollBack();
  }

  /** Ends the partition, and starts the archives that were killed. */
  async reconnect(): Promise<void> {
    await this.run({ kind: "partition", side: [] });
    await Promise.all(this.members.map((member) => member.start()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanUp.disposeAsync();
  }

  async #live(step: LifeStep): Promise<void> {
    const member = this.member(step.at);
    const before = await Promise.all(this.files.map((file) => member.onDisk(file)));
    if (await this.#life.run(step, member)) this.model.lose(step.at, (file) => before[file] !== "intact");
    if (step.kind === "back-up") this.model.backUp(step.at);
    if (step.kind === "restore") await this.#liftAgain(step.at);
    if (step.at !== OWNER) return;
    const sites = this.campaign.sites.map(({ site }) => site);
    if (step.kind === "back-up") this.campaign.model.backUpOwner(sites);
    if (step.kind === "restore") this.campaign.model.restoreOwner(sites);
  }

  async #liftAgain(at: number): Promise<void> {
    for (const lift of this.model.liftedSinceBackup(at)) await this.#perform(lift);
    // A declared collection inherits the stricter rules of its backup.
    if (this.model.isWiderThanBackup(at, "news"))
      await sendNodeCommand(this.member(at).dataDir, "collection-lift", { name: "news" });
  }

  async #connect(from: Member, to: Member): Promise<void> {
    await addPeer(from, { url: `https://127.0.0.1:${await this.#surroundings.link(from, to)}`, nodeId: to.nodeId });
  }

  async #perform(step: Step): Promise<boolean> {
    if (step.kind === "partition") {
      const side = step.side.map((at) => this.member(at));
      this.#surroundings.partition(
        side,
        this.members.filter((member) => !side.includes(member)),
      );
      return true;
    }
    const member = this.member(step.at);
    switch (step.kind) {
      case "upload":
      case "withdraw-file":
      case "withdraw-page":
        return this.#request(step.kind, step);
      case "delete":
      case "truncate":
      case "flip":
        await harm(member.pathOf(this.file(step.file)), step);
        break;
      case "set-access":
        await member.setAccess(step.collection, step.access);
        break;
      case "block":
        await member.start();
        await sendNodeCommand(member.dataDir, "peer-block", { nodeId: this.member(step.peer).nodeId });
        break;
      case "approve":
        await member.approve(this.member(step.peer));
        break;
      case "kill":
        await member.kill();
        break;
      case "snapshot":
        await member.snapshot();
        this.campaign.model.snapshot(step.at);
        break;
      case "roll-back":
        this.#life.discardBackups(member);
        await member.rollBack();
        await this.campaign.rolledBack(step.at);
    }
    return true;
  }

  /** @returns false if the archive refused, and the model allows that */
  async #request(kind: "upload" | "withdraw-file" | "withdraw-page", place: Place): Promise<boolean> {
    const { at, collection, file } = place;
    const { bytes, sha256, urls } = this.file(file);
    const { withdrawn, mustHold, mayHold } = this.model.of(at)[collection];
    const mayBeHidden = this.model.followsSource(place);
    const json = { "content-type": "application/json" };
    const requests = {
      upload: {
        path: `warcs?filename=${file}.warc.gz`,
        options: { method: "POST", body: bytes, headers: { "content-type": "application/warc" } },
        allowed: withdrawn.has(file)
          ? [409]
          : [...(mayHold.has(file) ? [200] : []), ...(mayBeHidden ? [409] : []), 201],
      },
      "withdraw-file": {
        path: `warcs/${sha256}?erase=true`,
        options: { method: "DELETE" },
        allowed: [202, 204, ...(mustHold.has(file) && !mayBeHidden ? [] : [404])],
      },
      "withdraw-page": {
        path: "withdrawn-pages",
        options: { method: "POST", body: JSON.stringify({ address: urls[0], reason: "asked for" }), headers: json },
        allowed: [200, 201],
      },
    };
    const { path, options, allowed } = requests[kind];
    const { status, body } = await this.member(at).call("staff", `/api/v1/collections/${collection}/${path}`, options);
    if (!allowed.includes(status))
      throw new Error(`${kind} returned ${status}, not one of ${allowed.join()}: ${String(body)}`);
    return status < 300;
  }
}
