/** Small websites whose fate a test decides. */
import type { SiteHandler } from "./website.ts";

export type Fate =
  | "alive"
  | "redesigned"
  | "silent"
  | "failing"
  | "deleted"
  | "refusing"
  | "unstyled"
  | "scripted"
  | "casino"
  | "parked"
  | { readonly movedTo: string };

const TOWNS = "Ashford Bexley Corby Dover Epping Frome Goole Hythe Ilkley Jarrow Kendal Ludlow Malton Newark Oakham";
const KINDS = "Choir Anglers Rowers Beekeepers Theatre Gardeners Archers Historians Cyclists Potters";
const NEWS = `annual meeting treasurer elected summer outing cancelled weather volunteers wanted jubilee dinner tickets
  raffle council grant repairs youth training evening lecture trophy winners parade market stall newsletter printed`;
const pick = (words: string, at: number): string => {
  const all = words.split(/\s+/);
  return all[at % all.length] ?? "";
};

const answer =
  (status: number, headers = {}): SiteHandler =>
  (_request, response) =>
    void response.writeHead(status, { "content-type": "text/html", ...headers }).end("<p>Sorry</p>");

const INSTEAD: Partial<Record<Extract<Fate, string>, string | SiteHandler>> = {
  silent: (request) => void request.socket.destroy(),
  failing: answer(500),
  deleted: answer(404),
  refusing: answer(403),
  casino: "<title>Best online casino bonus</title><p>Claim free spins, jackpots and roulette with instant payouts.</p>",
  parked: "<title>Domain for sale</title><p>This premium domain may be purchased. Submit an offer to the broker.</p>",
};

export class Club {
  fate: Fate = "alive";
  /** Selects the news, which are most of the front page. */
  issue = 0;
  /** Requests for the front page. */
  visits = 0;
  readonly title: string;

  constructor(number: number) {
    this.title = `${pick(TOWNS, Math.floor(number / 10))} ${pick(KINDS, number)}`;
  }

  /** @param file - the path below the club's folder */
  page(file: string): string | SiteHandler | undefined {
    const { fate } = this;
    if (file === "") this.visits += 1;
    if (typeof fate === "object") return answer(301, { location: fate.movedTo + file });
    if (fate in INSTEAD) return INSTEAD[fate];
    if (file === "club.css") return fate === "unstyled" ? answer(500) : "p { color: green }";
    if (file === "history") return `<title>History</title><p>The ${this.title} began in a shed.</p>`;
    return file === "" ? this.#frontPage() : undefined;
  }

  #frontPage(): string {
    const { fate, title, issue } = this;
    const news = Array.from({ length: 9 }, (_word, at) => pick(NEWS, issue * 9 + at)).join(" ");
    if (fate === "redesigned") return `<title>Home</title><header>Welcome to the ${title}</header><main>${news}</main>`;
    const script = `<div id="app"></div><script>app.textContent = "${news}"</script>`;
    const plain = `<h1>${title}</h1><p>${news}</p><a href="history">History</a><a href="lost">Photos</a>`;
    return `<title>${title}</title><link rel="stylesheet" href="club.css">${fate === "scripted" ? script : plain}`;
  }
}
