/** What a run of the fidelity bench has to do. Pure. */
import type { Outcome } from "./results.ts";
import type { Site } from "./sites/site.ts";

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

/** The steps that were asked for, and those whose results they need and that no earlier run has left. */
export function stepsFor(site: Site, asked: readonly Step[], { live, crawl }: Outcome): readonly Step[] {
  const needed = new Set(asked);
  if (MODES.some((mode) => needed.has(mode))) {
    const worked = live?.actions.filter(({ failure }) => failure === undefined).map(({ name }) => name);
    if (worked?.join() !== site.actions.map(({ name }) => name).join()) needed.add("live");
    if (crawl === undefined) needed.add("crawl");
  }
  return STEPS.filter((step) => needed.has(step));
}
