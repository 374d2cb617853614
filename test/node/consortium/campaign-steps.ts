/** Seeded steps for a campaign that the first archive owns and the others join and leave, and how they are run. */

import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type CampaignWebsite, SITE_NETWORK, startSites } from "../../testkit/federation/campaign-archives.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { CampaignModel } from "./campaign-model.ts";
import type { Member } from "./member.ts";
import { insertedAtRandom, OWNER } from "./mirror-steps.ts";

/** Of the campaign and of its collection, at every archive. */
export const CAMPAIGN = "rescued";
const SITES_PER_STEP = 3;
const TERMS = { capacity: 2, networks: [SITE_NETWORK] };

export type CampaignStep =
  | { readonly kind: "campaign-create" | "campaign-add-seeds" }
  | { readonly kind: "campaign-join" | "campaign-leave"; readonly at: number; readonly mustSucceed?: boolean };

export const isCampaignStep = (step: { readonly kind: string }): step is CampaignStep =>
  step.kind.startsWith("campaign-");

/** The campaign is in the first snapshots. In each later round, the archive that was outside joins, and another leaves. Pure. */
export function withCampaignSteps<S>(
  rounds: readonly (readonly S[])[],
  random: () => number,
  archives: number,
): readonly (readonly (S | CampaignStep)[])[] {
  const [first = [], ...later] = rounds;
  const joins = Array.from(
    { length: archives - 2 },
    (_none, at): CampaignStep => ({ kind: "campaign-join", at: at + 1, mustSucceed: true }),
  );
  const seeds: CampaignStep = { kind: "campaign-add-seeds" };
  let outside = archives - 1;
  const mix = (round: readonly S[]) => {
    const join: CampaignStep = { kind: "campaign-join", at: outside };
    outside = 1 + Math.floor(random() * (archives - 1));
    return insertedAtRandom<S, CampaignStep>(
      round,
      [join, seeds, { kind: "campaign-leave", at: outside }, seeds],
      random,
    );
  };
  return [[{ kind: "campaign-create" }, ...joins, seeds, ...first], ...later.map(mix)];
}

/** The websites of the campaign, and the commands that change it. */
export class SharedCampaign {
  /** All that were added so far. */
  readonly sites: CampaignWebsite[] = [];
  readonly model = new CampaignModel();
  readonly #members: readonly Member[];
  readonly #leaseSeconds: number;
  readonly #cleanUp: AsyncDisposableStack;

  constructor(members: readonly Member[], cleanUp: AsyncDisposableStack, leaseSeconds: number) {
    this.#leaseSeconds = leaseSeconds;
    this.#members = members;
    this.#cleanUp = cleanUp;
  }

  async run(step: CampaignStep): Promise<void> {
    const owner = this.#members[OWNER] as Member;
    const member = "at" in step ? (this.#members[step.at] as Member) : owner;
    await member.start();
    switch (step.kind) {
      case "campaign-create":
        return this.#create(owner);
      case "campaign-add-seeds":
        return this.#post(owner, `/${CAMPAIGN}/seeds`, { seeds: await this.#newSeeds() });
      case "campaign-join":
        // It is refused across a partition or a block, and after a rollback to a time when the archive took part.
        return this.#join(member, owner).catch((error: unknown) => {
          if (step.mustSucceed === true) throw error;
        });
      case "campaign-leave":
        if (await takesPart(member)) await sendNodeCommand(member.dataDir, "campaign-leave", { name: CAMPAIGN });
    }
  }

  /** Call it after the archive was rolled back. */
  async rolledBack(at: number): Promise<void> {
    if (at === OWNER) this.model.rollBackOwner();
    if (await takesPart(this.#members[at] as Member)) this.model.rollBack(at);
  }

  async #create(owner: Member): Promise<void> {
    const invite = this.#members.filter((one) => one !== owner).map(({ nodeId }) => nodeId);
    const options = { ...TERMS, scope: "Host", delayMs: 0, leaseSeconds: this.#leaseSeconds, invite };
    await this.#post(owner, "", { name: CAMPAIGN, collection: CAMPAIGN, seeds: await this.#newSeeds(), ...options });
    const isOffered = async ({ dataDir }: Member) =>
      (await sendNodeCommand(dataDir, "campaign-offers", { peer: owner.nodeId })).offers.length > 0;
    for (const one of this.#members.filter((member) => member !== owner))
      await waitUntil("the campaign to be offered", () => isOffered(one), { deadlineMs: 60_000, everyMs: 250 });
  }

  async #join({ dataDir }: Member, owner: Member): Promise<void> {
    const acceptance = { ...TERMS, name: CAMPAIGN, acceptChanges: true };
    await sendNodeCommand(dataDir, "campaign-accept", { peer: owner.nodeId, campaign: CAMPAIGN, acceptance });
  }

  async #newSeeds(): Promise<readonly string[]> {
    const started = await startSites(this.#cleanUp, SITES_PER_STEP);
    this.sites.push(...started);
    return started.map(({ seed }) => seed);
  }

  async #post(owner: Member, path: string, json: object): Promise<void> {
    const request = { method: "POST", body: JSON.stringify(json), headers: { "content-type": "application/json" } };
    const { status, body } = await owner.call("staff", `/api/v1/campaigns${path}`, request);
    if (status !== 200 && status !== 201) throw new Error(`POST campaigns${path} returned ${status}: ${String(body)}`);
  }
}

export async function takesPart(member: Member): Promise<boolean> {
  return (await member.call("staff", `/api/v1/campaigns/${CAMPAIGN}`)).status !== 404;
}
