/** A real site for the fidelity bench: how to install and serve it, and what a reader does there. */
import type { Frame } from "playwright-core";

export interface Site {
  /** Lower case, such as `mkdocs-material`. */
  readonly name: string;
  /** The seed of the crawl, and where each action starts. All addresses of a site are `https:` with the default port. */
  readonly startUrl: string;
  /** All host names that the pages use, that of `startUrl` first. */
  readonly hosts: readonly string[];
  /** Enough for a breadth-first crawl to reach the pages that the actions visit. */
  readonly pageLimit: number;
  /** Visible on the start page once its main content is there. */
  readonly mainText: string;
  /** For main content that is not text, such as a map. Throws if the start page does not show it. */
  readonly checkMainContent?: (frame: Frame) => Promise<void>;
  readonly actions: readonly Action[];
  /**
   * Needs the package registries, unless the site is in the cache already.
   *
   * @returns the site's folder in the cache
   */
  readonly install: () => Promise<string>;
  /**
   * Needs no network.
   *
   * @param folder - from `install`
   */
  readonly serve: (folder: string) => Promise<RunningSite>;
}

/**
 * What a reader does with the site's own links and controls. No action sends free input to the server, as a search of a
 * wiki does, since no archive can hold the responses to all inputs.
 */
export interface Action {
  /** Such as "search". */
  readonly name: string;
  /**
   * Acts on a freshly loaded start page, and throws unless the reader gets the expected result. It judges only what the
   * frame shows, never its address, so that it works in every replay mode. It waits for the page's default timeout.
   */
  readonly run: (frame: Frame) => Promise<void>;
}

export interface RunningSite extends AsyncDisposable {
  /** For each host name, a plain HTTP port of 127.0.0.1. The caller terminates TLS, and passes on the `Host` header. */
  readonly ports: ReadonlyMap<string, number>;
}
