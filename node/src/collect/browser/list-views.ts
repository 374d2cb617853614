/**
 * A sort menu looks the same above each list of a shop, but opens other addresses. This decides on which pages such a
 * control is tried: on each list, but not on the views of a list that such controls have opened.
 */
import type { Control } from "./control-choice.ts";
import type { TriedControls } from "./tried-controls.ts";

export class ListViews {
  readonly #page: URL | null;
  readonly #tried: TriedControls;
  readonly #isOpenedView: boolean;
  /** The marks of the controls that were tried on this page. */
  readonly #used = new Set<string>();

  constructor(pageUrl: string, tried: TriedControls) {
    this.#page = URL.parse(pageUrl);
    this.#tried = tried;
    this.#isOpenedView = tried.hasSeen(`view ${pageUrl}`);
  }

  /** Whether it would only lead to known views, or to combinations, which may have no end. */
  isCovered(control: Control): boolean {
    const mark = this.#markOf(control);
    return this.#isOpenedView && !this.#used.has(mark) && this.#tried.hasSeen(mark);
  }

  /** For a covered control: true for the first time that its menu is left out on a view which another has opened. */
  isNewCombination(control: Control): boolean {
    const mark = this.#markOf(control);
    if (control.list === undefined || this.#tried.hasSeen(`${mark} ${this.#page?.href}`)) return false;
    return this.#tried.takeNew([`combined ${mark}`]).length > 0;
  }

  /** Whether an address adds a query to the path of the page, or to a path above it, as from `/maps/page/2`. */
  isView(url: string): boolean {
    const { origin, pathname, search } = new URL(url);
    if (origin !== this.#page?.origin || search === "") return false;
    const isAbove = pathname !== "/" && this.#page.pathname.startsWith(pathname.replace(/\/?$/, "/"));
    return isAbove || pathname === this.#page.pathname;
  }

  /** @param opened - by the control. @returns whether it may open other addresses on another page */
  note(control: Control, opened: readonly string[]): boolean {
    const views = opened.filter((url) => this.isView(url));
    const mark = this.#markOf(control);
    this.#used.add(mark);
    this.#tried.takeNew(views.flatMap((url) => [mark, `view ${url}`, `${mark} ${url}`]));
    // A menu of months opens the same addresses on each page.
    return this.#tried.takeNew(opened.map((url) => `opened ${url}`)).length > 0 || views.length > 0;
  }

  #markOf({ key, list = key }: Control): string {
    return `opens views ${this.#page?.origin} ${list}`;
  }
}
