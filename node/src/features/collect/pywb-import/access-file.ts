/** Reads the rules in one of pywb's `.aclj` files: lines of `KEY - JSON`, sorted in reverse. Pure. */

import { decodeSavedText, evidentEncoding } from "../../../contract/input/saved-text.ts";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import type { Members } from "../../../contract/settings/entry-kind.ts";
import { CONDITIONS, type Condition, conditionOf } from "./periods.ts";

export interface PywbRule {
  readonly where: string;
  readonly line: string;
  /** A SURT prefix, a SURT with `###`, or `*,`. */
  readonly key: string;
  /** `block` if the line cannot be read. */
  readonly access: "allow" | "allow_ignore_embargo" | "block" | "exclude";
  readonly user?: string;
  readonly condition?: Condition;
  /** What of the line cannot be read. */
  readonly problem?: string;
  /** Why pywb may not find the line. Then nobody has seen what it allows. */
  readonly doubt?: string;
}

const ACCESS = ["allow", "allow_ignore_embargo", "block", "exclude"] as const;
const LINE = /^\S+ \S+ (\{.*)$/s;
/** pywb reads a shorter file from its beginning, and bisects a longer one. */
const BISECTED_BYTES = 16_384;
const UNSORTED = "the file is not sorted in reverse, or has comments";

/** @throws {SyntaxError} */
export function parseAccessFile(name: string, bytes: Uint8Array): readonly PywbRule[] {
  const rules = decodeSavedText(bytes)
    .split(/\r\n|\r|\n/)
    .flatMap((line, at) => (line.trim() === "" ? [] : ruleOf(`${name}:${at + 1}`, line.trimEnd())));
  const indented = rules.find(({ line }) => line.startsWith(" "));
  if (indented) throw new SyntaxError(`${indented.where} begins with a space, so pywb applies it to every URL`);
  const misplaced = misplacedOf(rules, bytes.length >= BISECTED_BYTES);
  return rules.flatMap((rule, at) => {
    if (rule.key.startsWith("#")) return [];
    const doubt = encodingDoubt(bytes, at) ?? (misplaced.has(rule) ? UNSORTED : undefined);
    return doubt === undefined ? rule : { ...rule, doubt };
  });
}

function encodingDoubt(bytes: Uint8Array, index: number): string | undefined {
  if (evidentEncoding(bytes) !== "utf-8") return "the file is in UTF-16";
  if (index === 0 && bytes[0] === 0xef) return "the line begins with a byte order mark";
  return bytes.includes(0x0d) && !bytes.includes(0x0a) ? "the lines end without a line feed" : undefined;
}

/** A search stops at the first key that matches or is too small, so it can miss a line after a smaller key. */
function misplacedOf(rules: readonly PywbRule[], isBisected: boolean): ReadonlySet<PywbRule> {
  const misplaced = new Set<PywbRule>();
  const keyOf = ({ line }: PywbRule) => line.split(" ", 1)[0] ?? "";
  let smallest: string | undefined;
  for (const rule of rules) {
    if (smallest !== undefined && keyOf(rule) > smallest) misplaced.add(rule);
    else smallest = keyOf(rule);
  }
  let greatest = "";
  for (const rule of isBisected ? rules.toReversed() : []) {
    if (keyOf(rule) < greatest) misplaced.add(rule);
    else greatest = keyOf(rule);
  }
  return misplaced;
}

function ruleOf(where: string, line: string): PywbRule {
  const blocked = { where, line, key: line.trim().split(/\s/)[0] ?? "", access: "block" } as const;
  const fields = fieldsOf(line);
  if (fields === undefined) return { ...blocked, problem: "the line is not KEY - JSON" };
  const user = typeof fields["user"] === "string" && fields["user"] !== "" ? { user: fields["user"] } : undefined;
  if (user === undefined && fields["user"]) return { ...blocked, problem: "the user is no text" };
  const access = ACCESS.find((known) => known === fields["access"]);
  if (access === undefined) return { ...blocked, ...user, problem: `access is none of ${ACCESS.join(", ")}` };
  const [name, ...others] = CONDITIONS.filter((one) => Boolean(fields[one]));
  if (name === undefined) return { ...blocked, ...user, access };
  if (others.length > 0) return { ...blocked, ...user, problem: `pywb ignores ${others.join(" and ")} beside ${name}` };
  const condition = conditionOf(name, fields[name]);
  return { ...blocked, ...user, ...(condition ? { access, condition } : { problem: `${name} cannot be read` }) };
}

function fieldsOf(line: string): Members | undefined {
  try {
    return membersOf(JSON.parse(LINE.exec(line)?.[1] ?? ""));
  } catch {
    return undefined;
  }
}
