/** Says in English why a crawl cannot run. Pure. */
import type { CrawlObstacle } from "../crawl-service.ts";

const AWAITED: Readonly<Record<CrawlObstacle["kind"], (subject: string) => string>> = {
  collection: (name) => `the archive has no collection ${name}; create it`,
  quota: (name) => `the collection ${name} has reached its quota; raise it, or withdraw files`,
  session: (name) => `the archive has no saved login ${name}; save it on its page /crawls/sessions`,
  seeds: () => "the list of seeds has not arrived",
  encoding: (problem) => `the list of seeds cannot be read: ${problem}`,
  pattern: (problem) => problem,
  proxy: (url) => `the password of the proxy ${url} is missing`,
  credentials: () => "the user name and password of a seed are missing",
  login: (name) =>
    `it has a login, and the collection ${name} is not private, so its readers see the pages of earlier runs; make it private, or use a crawl or campaign with publish`,
  browser: () => "the crawl waits for a browser",
};

export const obstacleText = ({ kind, subject }: CrawlObstacle): string => AWAITED[kind](subject);
