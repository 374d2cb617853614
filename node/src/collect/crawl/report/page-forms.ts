/** Collects the forms of a page during parsing, and names those that the crawl skips. Pure. */
import { isSearchField } from "../../../model/crawls/site-search.ts";
import { PageGaps } from "../../browser/page-gaps.ts";
import type { Omission } from "./omissions.ts";
import { withoutTokens } from "./reported-urls.ts";

/** Pages are untrusted. */
const MAX = { forms: 200, fields: 5, fieldChars: 40, actionChars: 2_048 };

export interface PageForm {
  readonly method: "GET" | "POST";
  /** Without its query. Empty: the page itself. */
  readonly target: string;
  /** The first names of the fields that a reader sees. Values are not kept, since they may be secret. */
  readonly fields: Set<string>;
  /** It is sent like a link, and has a list, radio buttons or check boxes. */
  isMenu: boolean;
  /** It has a control that a browser either tries or reports. */
  hasControl: boolean;
}

type Attributes = Readonly<Record<string, string | undefined>>;

export class FormReader {
  readonly forms: PageForm[] = [];
  #open: PageForm | undefined;

  /** @param base - what the links of the page are relative to */
  open(name: string, attributes: Attributes, base: string): void {
    if (name === "form") this.#begin(attributes, base);
    else if (this.#open !== undefined) addElement(this.#open, name, attributes);
  }

  close(name: string): void {
    if (name === "form") this.#open = undefined;
  }

  #begin({ method = "", action = "" }: Attributes, base: string): void {
    // The form of a dialog only closes it.
    if (this.#open !== undefined || this.forms.length >= MAX.forms || /^dialog$/i.test(method)) return;
    const url = action === "" ? null : URL.parse(action.slice(0, MAX.actionChars), base);
    this.#open = {
      method: /^post$/i.test(method) ? "POST" : "GET",
      target: url?.protocol.startsWith("http") === true ? `${url.origin}${url.pathname}` : "",
      fields: new Set(),
      isMenu: false,
      hasControl: false,
    };
    this.forms.push(this.#open);
  }
}

function addElement(form: PageForm, element: string, { type: given, name = "" }: Attributes): void {
  if (!["input", "button", "select", "textarea"].includes(element)) return;
  const type = given?.toLowerCase() ?? (element === "input" ? "text" : element);
  if (type === "submit" || type === "button") form.hasControl = true;
  if (["submit", "button", "reset", "image", "hidden"].includes(type)) return;
  if (name !== "" && form.fields.size < MAX.fields) form.fields.add(name.slice(0, MAX.fieldChars));
  if (form.method === "POST") return;
  form.isMenu ||= ["select", "radio", "checkbox"].includes(type);
  form.hasControl ||= form.isMenu || type === "search" || (type === "text" && isSearchField(name));
}

/**
 * @param wasExplored - a browser has tried the controls of the page, and has reported those that it left alone
 * @param hide - removes secrets from a text
 */
export function skippedForms(
  forms: readonly PageForm[],
  wasExplored: boolean,
  hide: (text: string) => string,
): readonly Omission[] {
  const gaps = new PageGaps();
  for (const { method, target, fields, hasControl } of forms) {
    if (wasExplored && hasControl) continue;
    const parts = [method, withoutTokens(target), fields.size > 0 ? `(${[...fields].join(", ")})` : ""];
    gaps.add("form", parts.filter((part) => part !== "").join(" "));
  }
  return gaps.namedOmissions(hide);
}
