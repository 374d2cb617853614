/** Checks a translated message against the declaration of its key, so that it cannot fail in a page. Pure. */
import { messageOf } from "../../../contract/coded-error.ts";
import { isLiteral, parseMessage, valuesOf } from "./message-format.ts";
import type { Declaration } from "./messages.ts";

const MAX_CHARS = 4_000;
const SAMPLES = { string: "", html: "", link: "", download: "", number: 0, size: 0, boolean: false };
/** The types of the library's syntax tree, in the order of their numbers. */
const USES = ["literal", "text", "number", "date", "time", "select", "plural", "#", "tag"];
/** By the JavaScript type of a value. */
const ALLOWED_USES: Readonly<Record<string, readonly string[]>> = {
  string: ["text", "select"],
  number: ["text", "number", "plural"],
  boolean: ["select"],
  function: ["tag"],
};
const PLURAL_FORMS = ["zero", "one", "two", "few", "many", "other"];
const NUMBER_STYLES: readonly unknown[] = [undefined, null, "integer", "percent"];

interface Element {
  readonly type: number;
  readonly value?: string;
  readonly style?: unknown;
  readonly options?: Readonly<Record<string, { readonly value: readonly Element[] }>>;
  readonly children?: readonly Element[];
}

export function messageProblem(message: string, declaration: Declaration): string | undefined {
  if (message.length > MAX_CHARS) return `write at most ${MAX_CHARS} characters`;
  if (/(?!\n)[\p{Cc}\p{Cs}]/u.test(message)) return "remove the control characters";
  if (isLiteral(message)) return undefined;
  const { placeholders = {}, "x-kind": kind } = declaration;
  if (kind === "script") return scriptProblem(message, Object.keys(placeholders));
  // In ICU it starts a quotation, which swallows the placeholder of "l'{name}".
  if (/(?<!')'(?:\{\s*|<\/?)\w/.test(message)) return "before { or <, write an apostrophe as ’ or ''";
  const samples = Object.values(placeholders).map(({ type }) => SAMPLES[type]);
  const values = valuesOf(declaration, samples, String);
  try {
    const elements = flattened(parseMessage(message, "en").getAst());
    return elements.map((element) => elementProblem(element, values)).find((problem) => problem !== undefined);
  } catch (error) {
    return `invalid ICU syntax (${messageOf(error).toLowerCase().replaceAll("_", " ")})`;
  }
}

function scriptProblem(message: string, names: readonly string[]): string | undefined {
  const allowed = names.map((name) => `{${name}}`);
  const rest = allowed.reduce((text, placeholder) => text.replace(placeholder, ""), message);
  return /[{}]/.test(rest) ? `this text can have only ${allowed.join(", ")}, once and without plurals` : undefined;
}

/** The library accepts any word as a form, and never chooses it. */
function pluralProblem(forms: readonly string[]): string | undefined {
  const unknown = forms.find((form) => !form.startsWith("=") && !PLURAL_FORMS.includes(form));
  return unknown && `"${unknown}" is not a plural form; use ${PLURAL_FORMS.join(", ")}`;
}

function flattened(elements: readonly Element[]): readonly Element[] {
  return elements.flatMap((element) => {
    const inner = element.children ?? Object.values(element.options ?? {}).flatMap(({ value }) => value);
    return [element, ...flattened(inner)];
  });
}

function elementProblem(
  { type, value: name = "", style, options = {} }: Element,
  values: Record<string, unknown>,
): string | undefined {
  const use = USES[type] ?? "";
  if (use === "literal" || use === "#") return undefined;
  const written = (one: string, isTag = typeof values[one] === "function") => (isTag ? `<${one}>` : `{${one}}`);
  if (!Object.hasOwn(values, name)) {
    const known = Object.keys(values).map((one) => written(one));
    return `${written(name, use === "tag")} is unknown; this text has ${known.join(", ") || "no placeholders or tags"}`;
  }
  if (!ALLOWED_USES[typeof values[name]]?.includes(use)) return `${written(name)} cannot be used as a ${use}`;
  if (use === "plural") return pluralProblem(Object.keys(options));
  return NUMBER_STYLES.includes(style) ? undefined : `${written(name)} can have only the styles integer and percent`;
}
