/** Metrics of campaigns, read from their merged views at each scrape. */
import { Gauge, type Registry } from "prom-client";
import { type CampaignProgress, SITE_STATES } from "../../../../model/crawls/campaign-view.ts";

type Sample = readonly [value: number, labels?: Readonly<Record<string, string>>];

/** @param campaigns - by local name */
export function createCampaignMetrics(
  registry: Registry,
  campaigns: () => ReadonlyMap<string, CampaignProgress>,
): void {
  const gauge = (
    name: string,
    help: string,
    samples: (one: CampaignProgress) => readonly Sample[],
    ...labels: string[]
  ) =>
    new Gauge({
      name: `archivestream_campaign_${name}`,
      help,
      labelNames: ["campaign", ...labels],
      registers: [registry],
      collect() {
        this.reset();
        for (const [campaign, progress] of campaigns()) {
          for (const [value, more] of samples(progress)) this.set({ campaign, ...more }, value);
        }
      },
    });
  gauge("running", "1 while the campaign runs", ({ state }) => [[state === "running" ? 1 : 0]]);
  gauge(
    "sites",
    "Sites of the current or last run: waiting, blocked, crawling, stored, done or refused",
    ({ totals }) => SITE_STATES.map((state) => [totals[state], { state }]),
    "state",
  );
  gauge("pages", "Pages that all participants captured in the current or last run", ({ totals }) => [[totals.pages]]);
  gauge("received_bytes", "Bytes that all participants received in the current or last run", ({ totals }) => [
    [totals.bytes],
  ]);
  gauge(
    "participants",
    "The owner and the invited archives, by their state in the campaign",
    ({ participants }) =>
      [...Map.groupBy(participants, ({ state }) => state)].map(([state, some]) => [some.length, { state }]),
    "state",
  );
}
