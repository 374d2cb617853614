/** A small website with a template, articles, documents and pictures, of which a test can change any part. */
import type { SiteHandler } from "./website.ts";

export type Answer = string | SiteHandler | undefined;
export type Pages = (path: string) => Answer;

const WORDS = `river lake permit trout carp bailiff junior match season weir heron reeds tackle stocking meadow bridge
  committee evening trophy bank willow float bait dawn mill pike members volunteers gate footpath spring winter`.split(
  /\s+/,
);

/** Sentences that differ for each seed. */
export function prose(seed: string, sentences = 5): string {
  let state = Buffer.from(seed).reduce((sum, byte) => (sum * 31 + byte) % 2_147_483_647, 7);
  const word = () => {
    state = (state * 48_271) % 2_147_483_647;
    return WORDS[state % WORDS.length];
  };
  return Array.from({ length: sentences }, () => `The ${Array.from({ length: 9 }, word).join(" ")}.`).join(" ");
}

export const answer =
  (status: number, headers: Record<string, string> = {}, body = "<p>Sorry</p>"): SiteHandler =>
  (_request, response) =>
    void response.writeHead(status, { "content-type": "text/html", ...headers }).end(body);

export const TITLE = "Otterbank Anglers";
export const SECTIONS = "lakes permits matches juniors history rules gallery minutes committee".split(" ");
export const links = (paths: readonly string[], base = "/"): string =>
  paths.map((path) => `<a href="${base}${path}">${path}</a>`).join(" ");

export interface Society {
  readonly sections: readonly string[];
  readonly menu: string;
  /** @param section - empty for the front page */
  readonly text: (section: string) => string;
  readonly frame: (menu: string, heading: string, text: string) => string;
  readonly documents: number;
  readonly pictures: number;
}

const PLAIN: Society["frame"] = (menu, heading, text) =>
  `<title>${heading} | ${TITLE}</title><div><img src="/logo.png"><b>${TITLE}</b> ${menu}</div><h1>${heading}</h1>${text}
<div>We are a registered society for coarse and game fishing. Write to the secretary at the Old Mill.</div>`;

export function society(changes: Partial<Society> = {}): Pages {
  const { sections = SECTIONS, menu = links(["", ...sections]), frame = PLAIN, documents = 4, pictures = 4 } = changes;
  const { text = (section) => `<p>${prose(section)}</p>` } = changes;
  const files = (length: number, tag: (at: number) => string) => Array.from({ length }, (_, at) => tag(at)).join("");
  const extras: Record<string, string> = {
    minutes: files(documents, (at) => `<a href="/minutes-${at}.pdf">Meeting ${at}</a>`),
    gallery: files(pictures, (at) => `<img src="/catch-${at}.png">`),
  };
  return (path) => {
    if (path.endsWith(".png")) return answer(200, { "content-type": "image/png" }, path);
    if (path.endsWith(".pdf")) return answer(200, { "content-type": "application/pdf" }, `%PDF ${path}`);
    const section = path.slice(1);
    if (section !== "" && !sections.includes(section)) return undefined;
    return frame(menu, section || "Welcome", `${text(section)}${extras[section] ?? ""}`);
  };
}

/** A page in the site's template. */
export const framed = (heading: string, text: string): string => PLAIN(links(["", ...SECTIONS]), heading, text);
