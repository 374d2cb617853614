/** What a run of the fidelity bench has to do. Pure. */

export const MODES = ["site-hosts", "one-host", "rewriting", "pywb"] as const;
export type Mode = (typeof MODES)[number];

export const STEPS = ["live", "crawl", ...MODES] as const;
export type Step = (typeof STEPS)[number];

export interface Job {
  /** Of the results. */
  readonly folder: string;
  /** Folder of pywb's programs, if a site has the step `pywb`. */
  readonly pywbBin: string;
  readonly sites: readonly SiteJob[];
}

export interface SiteJob {
  readonly name: string;
  readonly steps: readonly Step[];
  /** The folder of the installation, if a step needs the live site. */
  readonly installed: string | undefined;
}
