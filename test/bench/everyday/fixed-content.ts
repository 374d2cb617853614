/** What is added to a stock of any size, so that jobs have the same subject and the same answer in all of them. */
import { DEFAULT_COLLECTION, sha256Of } from "../../testkit/clients/uploads.ts";
import { type Capture, fileOf, LARGEST_HOST, page, stockFile } from "./stock.ts";
import type { Subject } from "./subject.ts";

export const collection = DEFAULT_COLLECTION;
export const SMALL_COLLECTION = "small";
export const HOST = "fixed.example";
export const HOME = `https://${HOST}/`;
/** Only the pages of `HOST` have it. */
export const WORD = "spleenwort";
export const [EARLIER, TIMESTAMP] = ["20200101000000", "20210101000000"];
/** Each has the same content at a second address. */
export const [TO_WITHDRAW, TO_ERASE] = [`https://${LARGEST_HOST}/staff`, `https://${LARGEST_HOST}/patients`];
export const COPY_OF_WITHDRAWN = "https://copy.example/staff";
export const TODAY_MS = Date.UTC(2026, 0, 1);

const fixedPage = (url: string, year: number, text: string): Capture =>
  page(url, Date.UTC(year, 0, 1), "Ferns", `The ${WORD} grows on walls. ${text}`);

const FIXED_FILE = fileOf([
  ...[2019, 2020, 2021].map((year) => fixedPage(HOME, year, `Counted in ${year}.`)),
  ...Array.from({ length: 10 }, (_none, at) => fixedPage(`${HOME}page-${at}`, 2021, `Wall ${at}.`)),
]);
export const FIXED_HASH = sha256Of(FIXED_FILE);

const PERSONAL_FILE = fileOf([
  ...[TO_WITHDRAW, COPY_OF_WITHDRAWN].map((url) => page(url, TODAY_MS, "Staff", "Jane Smith works in room seven.")),
  ...[TO_ERASE, `${TO_ERASE}-list`].map((url) => page(url, TODAY_MS, "Patients", "John Miller lies in ward nine.")),
]);

/** Files of the stock, which have captures of all large hosts. */
export const stockHash = (file: number): string => sha256Of(stockFile(file));

export const smallFile = (name: string): Buffer =>
  fileOf([page(`https://${name}.example/`, TODAY_MS, name, `This is the home page of ${name}.`)]);

export async function addFixedContent(subject: Subject): Promise<void> {
  await subject.add(FIXED_FILE);
  await subject.add(PERSONAL_FILE);
  await subject.call("collection-add", { name: SMALL_COLLECTION, access: "Public" });
  await subject.add(smallFile("club"), SMALL_COLLECTION);
}
