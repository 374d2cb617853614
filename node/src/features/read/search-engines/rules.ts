/** What search engines may fetch and index, as `robots.txt` (RFC 9309) and for each response. Pure. */
import type { SearchEngineMode } from "../../../contract/settings/appearance.ts";

export const NO_ROBOTS = "User-agent: *\nDisallow: /\n";

/** Archived pages with and without the toolbar, their parts, and their calendars. */
const ARCHIVED_ROUTE = /^\/:collection\/:/;

interface Route {
  readonly url?: string | undefined;
  readonly config?: { readonly isDescription?: boolean };
}

/** A route that declares nothing is never indexed, so a new route cannot expose archived content by mistake. */
export function isIndexable(mode: SearchEngineMode, { url = "", config }: Route): boolean {
  if (mode === "None") return false;
  return config?.isDescription === true || (mode === "All" && ARCHIVED_ROUTE.test(url));
}

export interface RobotRules {
  readonly mode: SearchEngineMode;
  readonly pathPrefix: string;
  /** The URLs of the routes that declare `isDescription`, with their parameters. */
  readonly descriptions: readonly string[];
  /** Only those that are listed for anyone. */
  readonly collections: readonly string[];
}

/** Allows single paths and disallows the rest. The longest rule applies; crawlers that take the first one find `Allow` first. */
export function robotsText({ mode, pathPrefix, descriptions, collections }: RobotRules): string {
  const pages = descriptions.flatMap((url) =>
    url.includes(":collection") ? collections.map((name) => url.replace(":collection", name)) : url,
  );
  const described = pages.map((path) => path.replace(/:\w+/g, "*")).flatMap((path) => [`${path}$`, `${path}?`]);
  // Timestamps begin with 1 or 2.
  const archived = mode === "All" ? collections.flatMap((name) => [`/${name}/1`, `/${name}/2`]) : [];
  const allowed = mode === "None" ? [] : [...described, ...archived];
  const lines = ["User-agent: *", ...allowed.map((path) => `Allow: ${pathPrefix}${path}`), `Disallow: ${pathPrefix}/`];
  return `${lines.join("\n")}\n`;
}
