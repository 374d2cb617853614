/** The titles of the main pages of sites. They are read when a reader first opens the page of a site. */
import { type PageFiles, PageStarts, type StoredPage } from "./page-starts.ts";

const MAX_TITLES = 5_000;
/** Sites whose pages are read at the same time. */
const MAX_READING = 8;

const keyOf = ({ hash, place }: StoredPage): string => `${hash} ${place.offset} ${place.skip}`;

export class PageTitles {
  readonly #files: PageFiles;
  /** `undefined` while the page is being read. */
  readonly #titles = new Map<string, string | undefined>();
  #reading = 0;

  constructor(files: PageFiles) {
    this.#files = files;
  }

  /** Does not wait for files. @returns `undefined` for each title that a later call may know */
  of(pages: readonly (StoredPage | undefined)[]): readonly (string | undefined)[] {
    if (this.#titles.size > MAX_TITLES) this.#titles.clear();
    const unread = pages.filter((page) => page !== undefined).filter((page) => !this.#titles.has(keyOf(page)));
    if (unread.length > 0 && this.#reading < MAX_READING) void this.#read(unread);
    return pages.map((page) => (page === undefined ? "" : this.#titles.get(keyOf(page))));
  }

  async #read(pages: readonly StoredPage[]): Promise<void> {
    this.#reading += 1;
    await using starts = new PageStarts(this.#files);
    const read = async (page: StoredPage) => {
      this.#titles.set(keyOf(page), undefined);
      const start = await starts.read(page);
      this.#titles.set(keyOf(page), start?.title ?? "");
    };
    await Promise.all(pages.map(read));
    this.#reading -= 1;
  }
}
