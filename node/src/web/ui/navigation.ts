/** The navigation for staff, and the link to the login or the account. Pure. */
import { catalog } from "./catalog.ts";
import { type Html, html } from "./html.ts";
import type { Catalog, Language } from "./language.ts";

export const NAVIGATION_TEXTS = catalog("navigation");

/** The main tasks, in the order of the navigation. */
const SECTIONS = ["sites", "crawl", "import", "collections", "partners", "monitoring", "settings"] as const;
export type Section = (typeof SECTIONS)[number];

const OVERVIEW_PATH = "/manage";

export interface StaffPage {
  readonly path: string;
  readonly section: Section;
  readonly texts: Catalog<{ readonly card: { readonly title: string; readonly text: string } }>;
  /** Paths of other routes that belong to this page. Those below any of its paths do too. */
  readonly related?: readonly string[];
  /** Pages of the same section and rank are in the order of these numbers, which leave gaps for new pages. */
  readonly position: number;
  /** The pages that are `advanced` are seldom needed, and folded away. */
  readonly rank?: "first" | "advanced";
}

export interface User {
  readonly kind: "user";
  /** Empty: none was entered at the login. */
  readonly name: string;
  /** Readers, such as those with a shared link, get no navigation. */
  readonly isStaff: boolean;
  /** The pages that the user may open. */
  readonly pages: readonly StaffPage[];
  /** The path of the route that is shown. */
  readonly route: string;
}

/** Who looks at a page. */
export type Viewer = User | { readonly kind: "visitor"; readonly canLogIn: boolean };

export interface SectionPages {
  readonly section: Section;
  readonly pages: readonly StaffPage[];
}

/** Leaves out sections without pages. */
export function sectionsOf(all: readonly StaffPage[]): readonly SectionPages[] {
  const ordered = all.toSorted((a, b) => a.position - b.position || (a.path < b.path ? -1 : 1));
  const ranked = ["first", undefined, "advanced"].flatMap((rank) => ordered.filter((page) => page.rank === rank));
  return SECTIONS.map((section) => ({ section, pages: ranked.filter((page) => page.section === section) })).filter(
    ({ pages }) => pages.length > 0,
  );
}

export function accountLink(viewer: Viewer, language: Language): Html | undefined {
  const t = NAVIGATION_TEXTS[language];
  if (viewer.kind === "visitor")
    return viewer.canLogIn ? html`<a class="account" href="/login" rel="nofollow">${t.logIn}</a>` : undefined;
  return html`<a class="account" href="${OVERVIEW_PATH}#account">${icon("account")}<bdi>${viewer.name || t.account}</bdi></a>`;
}

/** One row of sections, and below it the pages of the current section. */
export function staffNavigation(viewer: Viewer, language: Language): Html | undefined {
  if (viewer.kind === "visitor" || !viewer.isStaff) return undefined;
  const t = NAVIGATION_TEXTS[language];
  const { route } = viewer;
  const current = viewer.pages.find((page) => belongsTo(route, page));
  const overview = item(OVERVIEW_PATH, html`${icon("overview")}${t.overview}`, route === OVERVIEW_PATH && "page");
  const sections = sectionsOf(viewer.pages).map(({ section, pages }) =>
    item(pages[0]?.path, html`${icon(section)}${t.sections[section]}`, section === current?.section && "true"),
  );
  const siblings = sectionsOf(viewer.pages).find(({ section }) => section === current?.section)?.pages ?? [];
  const tab = (page: StaffPage) =>
    item(page.path, page.texts[language].card.title, page === current && (page.path === route ? "page" : "true"));
  const { shown = [], folded = [] } = Object.groupBy(siblings, (page) =>
    page.rank === "advanced" && page !== current ? "folded" : "shown",
  );
  const more = html`<li><details><summary>${t.more}</summary><ul>${folded.map(tab)}</ul></details></li>`;
  const items = [...shown.map(tab), folded.length === 0 ? undefined : more];
  const second = siblings.length > 1 ? html`<ul class="section-pages">${items}</ul>` : undefined;
  return html`<nav class="staff" aria-label="${t.label}"><div><ul class="sections">${overview}${sections}</ul></div>${second}</nav>`;
}

function belongsTo(route: string, { path, related = [] }: StaffPage): boolean {
  return [path, ...related].some((one) => route === one || route.startsWith(`${one}/`));
}

function item(path: string | undefined, label: Html | string, current: "page" | "true" | false): Html {
  return html`<li><a href="${path}"${current === false ? undefined : html` aria-current="${current}"`}>${label}</a></li>`;
}

/** Outlines on a grid of 24 by 24. */
const ICONS = {
  overview: "M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z",
  sites: "M3 5h18v14H3zM3 9h18M7 13h10M7 16h6",
  crawl: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18c-5 5-5 13 0 18 5-5 5-13 0-18M3 12h18",
  import: "M12 15V4M7 9l5-5 5 5M4 15v5h16v-5",
  collections: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
  partners: "M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM12 9v3M6 15v-3h12v3",
  monitoring: "M3 12h4l3-8 4 16 3-8h4",
  settings: "M4 6h16M4 12h16M4 18h16M9 4v4M15 10v4M8 16v4",
  account: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8M4 21c1-7 15-7 16 0",
} as const;

/** Decorative: a label is always next to it. */
export function icon(name: keyof typeof ICONS): Html {
  return html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d="${ICONS[name]}"/></svg>`;
}
