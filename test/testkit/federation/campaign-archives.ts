/** Real nodes that crawl local sites together. Campaigns are declared in their configuration files. */
import { expect } from "vitest";
import type { CampaignSetting } from "../../../node/src/contract/settings/campaign.ts";
import type { CrawlConfig } from "../../../node/src/contract/settings/crawls.ts";
import type { Participation } from "../../../node/src/contract/settings/participations.ts";
import type { OperationInput } from "../../../node/src/features/operations.ts";
import type {
  CampaignProgress,
  CampaignSite,
  CampaignTotals,
  ParticipantState,
} from "../../../node/src/model/crawls/campaign-view.ts";
import { perThread } from "../../../node/src/platform/threads/this-thread.ts";
import { type SiteHandler, startWebsite, type Website } from "../servers/website.ts";
import type { MirrorArchive } from "./mirror-archives.ts";

/** All sites are in it. Participants fetch from it only if their entry lists it. */
export const SITE_NETWORK = "127.77.0.0/16";
export const SITE_PATHS = ["/", "/one", "/two"] as const;

export interface CampaignWebsite extends Website {
  /** Its name in a campaign. */
  readonly site: string;
  readonly seed: string;
  /** Replaces pages, by path. */
  readonly pages: Record<string, string | SiteHandler>;
  /** How often each of `SITE_PATHS` was requested. */
  readonly counts: () => readonly number[];
}

const started = perThread(() => ({ sites: 0 }));

/** Each has an address of its own, and the pages of `SITE_PATHS`. */
export function startSites(cleanUp: AsyncDisposableStack, length: number): Promise<readonly CampaignWebsite[]> {
  return Promise.all(Array.from({ length }, async () => cleanUp.use(await startSite(started().sites++))));
}

async function startSite(number: number): Promise<CampaignWebsite> {
  const site = `127.77.${Math.floor(number / 250)}.${(number % 250) + 1}`;
  const page = (name: string, links = "") =>
    `<title>Site ${number}: ${name}</title><p>The ${name} of garden ${number} grows on old walls.</p>${links}`;
  const pages: CampaignWebsite["pages"] = {
    "/": page("fern", `<a href="/one">one</a> <a href="/two">two</a>`),
    "/one": page("moss"),
    "/two": page("ivy"),
  };
  const website = await startWebsite((path) => pages[path], site);
  const counts = () => SITE_PATHS.map((path) => website.asked.filter((one) => one === path).length);
  return { ...website, site, seed: `${website.url}/`, pages, counts };
}

/** Makes the requests for a page wait. @returns answers them, and all later ones */
export function holdPage({ pages }: CampaignWebsite, path: string): () => void {
  const [page, released] = [pages[path], Promise.withResolvers<void>()];
  pages[path] = (_request, response) =>
    void released.promise.then(() => response.writeHead(200, { "content-type": "text/html" }).end(page));
  return released.resolve;
}

type SiteQuery = OperationInput<"campaign-sites">["query"];
type Declared = Partial<Omit<CrawlConfig, "campaign">> & { readonly campaign?: CampaignSetting };

/** It has the same name at every archive. Start the archives with `MirrorArchive.startAll`. */
export class DeclaredCampaign {
  readonly name: string;
  readonly #owner: MirrorArchive;
  #entry: Declared;

  constructor(owner: MirrorArchive, name = "rescue") {
    this.name = name;
    this.#owner = owner;
    this.#entry = { name, collection: "default", scope: "Host", delayMs: 0, networks: [SITE_NETWORK] };
  }

  /** Sets members of the owner's entry and of its `campaign`, and keeps the others. It does not wait until they apply. */
  declare(members: Declared): Promise<void> {
    this.#entry = { ...this.#entry, ...members, campaign: { ...this.#entry.campaign, ...members.campaign } };
    return this.#owner.configure({ crawls: [this.#entry] });
  }

  /** Replaces the archive's entry. Its mirror has the name of the campaign. */
  join(archive: MirrorArchive, terms: Partial<Participation> = {}): Promise<void> {
    const { name } = this;
    const entry = { name, peer: this.#owner.id, campaign: name, collection: name, networks: [SITE_NETWORK] };
    return archive.configure({ participations: [{ ...entry, acceptChanges: true, ...terms }] });
  }

  async progress(archive: MirrorArchive): Promise<CampaignProgress> {
    const { progress, problem } = await archive.place.ask("campaign-show", { name: this.name });
    if (progress === undefined) throw new Error(`the campaign has no progress: ${problem}`);
    return progress;
  }

  async sites(archive: MirrorArchive, query: Partial<SiteQuery> = {}): Promise<readonly CampaignSite[]> {
    return (await archive.place.ask("campaign-sites", { name: this.name, query: { limit: 5_000, ...query } })).sites;
  }

  /** Waits until each archive shows these totals, and these other members of the progress. */
  async until(
    archives: readonly MirrorArchive[],
    totals: Partial<CampaignTotals>,
    more: Partial<Record<keyof CampaignProgress, unknown>> = {},
  ): Promise<void> {
    for (const archive of archives) {
      await archive.until(`the progress ${JSON.stringify({ ...totals, ...more })}`, async () => {
        const progress = await this.progress(archive);
        expect(progress, JSON.stringify(progress)).toMatchObject({ totals, ...more });
        return true;
      });
    }
  }

  /** Waits until the archive shows each of the members in one of these states. */
  async untilMembers(
    archive: MirrorArchive,
    members: readonly MirrorArchive[],
    ...states: readonly ParticipantState[]
  ) {
    await archive.until(`participants that are ${states.join(" or ")}`, async () => {
      const { participants } = await this.progress(archive);
      return members.every(({ id }) => participants.some((one) => one.nodeId === id && states.includes(one.state)));
    });
  }
}
