/** What the reports of a campaign say about its files, for those who copy them. Names of campaigns are the local ones. */

export interface CampaignFile {
  readonly hash: string;
  /** As its crawler reports it. */
  readonly size: number;
  readonly run: number;
  /** Node id. */
  readonly crawler: string;
  /** Members that report having it now, whether they are alive or not. */
  readonly holders: readonly string[];
}

export interface CampaignFiles {
  /** Of all runs that are kept, the oldest run first. Those of one crawler are in the order of its reports. */
  readonly files: (campaign: string) => readonly CampaignFile[];
  /** Members that have not left and whose lease has not expired, including this archive. */
  readonly live: (campaign: string) => readonly string[];
  /** The files of a site in the earlier runs that are kept, the newest first. */
  readonly earlierFiles: (campaign: string, site: string) => readonly CampaignFile[];
  /** @returns unsubscribes */
  readonly onChange: (listener: () => void) => () => void;
}
