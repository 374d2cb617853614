import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../web/ui/html.ts";

const PAUSES: Readonly<Record<number, string>> = {
  0: "As soon as something is found",
  60: "At most once an hour",
  1440: "At most once a day",
  10080: "At most once a week",
};

export const en = {
  heading: { page: "Watch this page", search: "Watch this search" },
  feedTitle: { page: (url: string) => `Changes to ${url}`, search: (q: string) => `New pages for “${q}”` },
  subscribe: "Subscribe to the feed",
  explanation: {
    page: "Copy this address into a feed reader. It gets an entry whenever a new capture has a different status, text or link.",
    search:
      "Copy this address into a feed reader. It gets an entry for each new page that has all words of the search.",
  },
  openFeed: "Atom feed",
  needsToken: "Your feed reader sees restricted collections only if it sends an access token.",
  notifyStaff: "Notify staff",
  notifyText: "The archive can also send an e-mail or a chat message.",
  add: "Set up notifications",
  latest: { page: "Latest changes", search: "Latest pages" },
  nothing: {
    page: "No changes were found. You can subscribe before this archive has captured the page.",
    search: "No page of this archive matches yet. You can subscribe all the same.",
  },
  incomplete: "Some captures could not be compared yet. Reload the page to see more.",
  lacking: {
    page: "Some captures cannot be read at the moment, so changes may be missing.",
    search: "The search did not find all of its matches, so pages may be missing.",
  },
  older: { page: "Only the latest captures were compared.", search: "Only the latest pages are listed." },
  happened: {
    first: (time: string) => `First captured on ${time}`,
    change: (time: string) => `New version of ${time}`,
    uncompared: (time: string) => `Possible change of ${time}`,
  },
  redirects: (target: string) => `It redirects to <${target}>.`,
  uncompared:
    "This capture or the one before it is too long, incomplete or not fully readable, so a change cannot be ruled out.",
  compared: {
    beginning: "Only a part of the text could be compared.",
    bytes: "The file differs, but has no text that could be compared.",
    status: "The text could not be compared.",
  },
  morePassages: (passages: number) =>
    `${FORMATS.en.count(passages, "more passage is", "more passages are")} in the comparison.`,
  added: "Added",
  removed: "Removed",
  capture: (time: Html) => html`Capture of ${time}`,
  compare: "Compare with the capture before",
  allCollections: "in all collections",
  inCollections: (names: Part) => html`in ${names}`,

  card: { title: "Watches", text: "Notifications when a page changes or a new page matches a search" },
  introduction: (path: string) =>
    html`A watch sends a <a href="${path}">notification</a> when the status, text or links of a page change, or when a new page matches a search. It looks at what the archive captures, and does not start crawls. It does not notice changes to images, layout, framed pages or hidden text, nor what scripts or separate style sheets change.`,
  noDestinations: (path: string) => html`Nobody is notified until you <a href="${path}">add a destination</a>.`,
  empty: "No watches yet.",
  newWatch: { page: "Watch a page", search: "Watch a search" },
  editWatch: (name: string) => `Watch ${name}`,
  kinds: { page: "Page", search: "Search" },
  states: { watching: "Watching", waiting: "News waits to be sent", problem: "Needs attention" },
  pause: (minutes: number) => PAUSES[minutes] ?? `At most once in ${minutes} minutes`,
  notifies: (names: string) => `notifies ${names}`,
  checked: (time: Html) => html`checked ${time}`,
  sent: (time: Html) => html`last sent ${time}`,
  check: "Check now",
  nameHint: "Notifications quote it.",
  url: "Address of the page",
  query: "Search",
  queryHint: "Written as in the search field. A page must have all of its words.",
  pauseLabel: "How often to notify",
  pauseHint: "What is found in between is sent in one notification.",
  ticks: {
    collections: {
      legend: "Collections",
      hint: "Tick none to watch all. Notifications quote addresses and text only from public collections.",
    },
    destinations: { legend: "Destinations", hint: "Tick none to notify all." },
  },
};
