/** Markup that several pages use. Pure. */
import { type Html, html, type Part } from "./html.ts";

/** Why a form was rejected. */
export function errorNotice(message: Part): Html | undefined {
  return message === undefined ? undefined : html`<p class="notice" role="alert">${message}</p>`;
}

export function successNotice(message: Part): Html {
  return html`<p class="notice success" role="status">${message}</p>`;
}

/** The heading of a list, with a button for a new item if the user may create one. */
export function pageHeading(title: Part, create?: { readonly path: string; readonly label: string }): Html {
  return html`<div class="page-heading"><h1>${title}</h1>${create && html`<a class="button" href="${create.path}">${create.label}</a>`}</div>`;
}

const DANGEROUS_ACTIONS: ReadonlySet<string> = new Set(["block", "delete", "remove", "uninvite"]);

/** The class of a secondary button, by the action that it sends. */
export function minorButtonClass(action: string): string {
  return DANGEROUS_ACTIONS.has(action) ? "minor danger" : "minor";
}

/** Green, amber, red, the accent colour, and neutral. */
export type MarkLevel = "good" | "partial" | "attention" | "active" | "waiting";

/** The text must say the same as the colour. */
export function stateMark(level: MarkLevel, text: Part): Html {
  return html`<span class="mark ${level}">${text}</span>`;
}

/** A URL or hash, which may break anywhere. */
export function urlText(url: string | Html): Html {
  return html`<span class="url">${url}</span>`;
}

/** On small screens it scrolls sideways, also by keyboard. */
export function table(label: string, headings: readonly Part[], rows: readonly Html[]): Html {
  return html`<div class="wide" tabindex="0" role="group" aria-label="${label}"><table class="list">
<thead><tr>${headings.map((heading) => html`<th scope="col">${heading}</th>`)}</tr></thead>
<tbody>${rows}</tbody></table></div>`;
}

/** Leaves out absent and empty parts. */
export function joined(parts: readonly Part[], separator = " · "): Html {
  const present = parts.filter((part) => part !== undefined && part !== "");
  return html`${present.map((part, index) => (index === 0 ? part : [separator, part]))}`;
}

/** The CSRF token. Every form that changes something has it. */
export function formTokenField(formToken: string): Html {
  return html`<input type="hidden" name="form" value="${formToken}">`;
}
