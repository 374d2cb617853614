/** Declares the commands for crawls and their saved sessions. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const CRAWL_COMMANDS = {
  crawl: {
    description:
      "Archives a page with its resources, and prints the URL of the archived copy. Uses the running node if " +
      "there is one. Ctrl-C stops the crawl and keeps what was fetched.",
    operands: ["[URL]"],
    options: {
      "--data DIR": "The data folder. Optional with `--dry-run`.",
      "--list FILE":
        "Archive the URLs in this file, up to 1,000: text, CSV or a bookmark export. `-` reads standard input.",
      "--dry-run": "Print the URLs that are understood and what is skipped, and fetch nothing.",
      "--browser": "Open pages in Chromium, for sites that are rendered by scripts.",
      "--skip-controls": "With `--browser`: do not try the search, menus, tabs and other controls of pages.",
      "--scope SCOPE":
        "Links to follow: `page` for none, `prefix` for those below the folder of the URL, `host`, or `domain`. " +
        "Default: `page`.",
      "--depth N": "Follow at most this many links from a URL. Default: no limit.",
      "--max-pages N": "End after this many pages, such as `500` or `20k`. Default: 10,000.",
      "--max-size SIZE": "End after receiving this much, such as `500MB` or `2GiB`. Default: `10GiB`.",
      "--max-time TIME": "End after this long, such as `90s` or `1h30m`. Default: `24h`.",
      "--max-host-pages N": "Fetch at most this many pages from each host. Default: no limit.",
      "--max-host-size SIZE": "Receive at most this much from each host. Default: no limit.",
      "--delay TIME":
        "Delay between two requests to a host, such as `500ms`. Default: `1s`, and none for a single page.",
      "--per-host N": "Concurrent requests per host, up to 16. Default: 1, and 6 for a single page.",
      "--collection NAME": "Collection in which to store the files. Default: the node's first collection.",
      "--session NAME": "Saved session to use; see `archive-node session`.",
      "--proxy URL": "Proxy for this crawl instead of the node's, such as `http://proxy.example.org:3128`.",
      "--proxy-credentials DIR": "Folder with the files `username` and `password` for `--proxy`.",
    },
  },
  "session login": {
    description:
      "Opens a browser window in which you log in to a site, and saves the login for crawls when you close it. " +
      "Replaces an existing session with this name.",
    operands: ["NAME", "URL"],
    options: DATA,
  },
  "session add": {
    description:
      "Saves a login exported from another browser: `cookies.txt`, cookies as JSON, a Playwright storage state, " +
      "a `Cookie` header, or a request copied as cURL. `-` reads it from standard input.",
    operands: ["NAME", "FILE"],
    options: { ...DATA, "--site URL": "Site to which the cookies of a `Cookie` header belong." },
  },
  "session list": {
    description: "Lists saved sessions, and which of them have expired. Never prints cookies.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "session remove": {
    description: "Deletes a saved session.",
    operands: ["NAME"],
    options: DATA,
  },
} as const satisfies Declarations;
