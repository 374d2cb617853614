/** English texts of the pages that check the quality of captures. */
import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

const { count, number, percent } = FORMATS.en;
const FROM_TWO = ["two", "three", "four", "five", "six", "seven", "eight", "nine"];

export const en = {
  card: {
    title: "Check captures",
    text: "Archived pages that differ from what the crawler saw",
  },
  title: "Capture check",
  captured: (date: Html, collection: Html) => html`Captured on ${date} in ${collection}.`,
  open: "Open archived page",

  comparison: "Comparison",
  comparing: "The comparison is queued.",
  notComparedYet: "The replayed page has not been compared yet.",
  compare: "Compare",
  compareAgain: "Compare again",
  recorded: "During the crawl",
  replayed: "In the archive",
  comparisonFailed: (reason: Html) => html`The comparison failed: ${reason}`,
  textDiffers: (text: number) => `${percent(text)} of the text differs`,
  bothDiffer: (picture: number, text: number) =>
    `${percent(picture)} of the screenshot and ${percent(text)} of the text differ`,

  steps: {
    allWork: (steps: number): string =>
      steps === 1
        ? "Your step works in the archive."
        : `Your ${FROM_TWO[steps - 2] ?? number(steps)} steps work in the archive.`,
    lacks: (step: number) => `Step ${step} requests something that the archive lacks.`,
    fails: (step: number) => `Step ${step} does not work in the archive.`,
    unmatched: (step: number) =>
      `Step ${step} did not work on this page during the crawl, and does not in the archive.`,
  },

  review: "Review",
  verdicts: { good: "Good", bad: "Bad" },
  unreviewed: "Not reviewed",
  noReview: "This capture has not been reviewed yet.",
  reviewedBy: (date: Html, author: string) => html`${date} by ${author}`,
  verdict: "Rating",
  note: "Note",
  saveReview: "Save review",

  missing: "Missing resources",
  fetching: "Fetching the missing resources.",
  noResources: "The page references no images, styles or scripts.",
  complete: (resources: number) =>
    `The archive has everything that the page, its styles and its frames reference: ${count(resources, "resource", "resources")}.`,
  incomplete: (missing: number, resources: number) =>
    `Missing from the collection: ${number(missing)} of ${count(resources, "resource", "resources")} that the page needs.`,
  truncated: "It references more resources than were checked.",
  opening: "The page is queued for a check.",
  notOpened: "The page has not been opened in a browser, so what its scripts request is not included.",
  opened: (mode: string) =>
    `The page was opened in a browser and its controls were tried. Replay mode, as for readers: ${mode}.`,
  openInBrowser: "Check in a browser",
  modes: { SiteHosts: "Site hosts", ReplayHost: "One replay host", Rewriting: "Rewriting" },
  requested: "Requested when the page ran",
  sent: (method: string) =>
    `Requested with ${method} when the page ran. It is not fetched, since that could change the site.`,
  referencedBy: (url: string) => `Referenced by ${url}`,
  recordedAs: (status: number) => `Recorded with status ${status}`,
  substituted: "Resources from other captures",
  insteadOfError: (status: number, date: Html, clock: string) =>
    html`Recorded with status ${status}. The page shows the capture of ${date}, ${clock} UTC.`,
  insteadOfLost: (date: Html, clock: string) =>
    html`The nearest capture cannot be read. The page shows the capture of ${date}, ${clock} UTC.`,
  insteadOfUrl: (url: string, date: Html) => html`Not captured. The page shows ${url}, captured on ${date}.`,
  fetchFailed: (reason: Html) => html`Some resources could not be fetched: ${reason}`,
  notTried: "Not tried",
  waiting: "Waiting",
  notFound: (reason: Html) => html`Not found: ${reason}`,
  fromLiveSite: (date: Html) => html`Found on the live site, fetched on ${date}`,
  fromPeer: (peer: string, date: Html) => html`Found in the archive ${peer}, which captured it on ${date}`,
  logIn: (path: string) => html`<a href="${path}">Log in</a> to fetch them.`,
  fetchHint: "Trusted peers are asked first, then the live sites. The resources may have changed since the capture.",
  fetch: "Fetch missing resources",

  listTitle: "Check captures",
  listIntro:
    "After a crawl, the archive looks for missing resources. If the crawl used a browser, it also compares each replayed page with the recording. The pages that differ most come first.",
  ofOneCrawl: html`These are the pages of one crawl. <a href="/checks">Show the pages of all crawls</a>`,
  filters: { all: "All", unreviewed: "Not reviewed", bad: "Bad" },
  table: "Checked pages",
  page: "Page",
  difference: "Difference",
  modeColumn: "Replay mode",
  capturedColumn: "Captured",
  capturedIn: (date: Html, collection: string) => html`${date} in ${collection}`,
  notCompared: "Not compared",
  more: (pages: number) => count(pages, "more page", "more pages"),
  empty: "No pages match.",
};
