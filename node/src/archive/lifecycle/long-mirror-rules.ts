/**
 * Stores the rules of a mirror in chunks if they are long. They can exceed a journal line, and the state that they
 * belong to is written with every record. Pure.
 */
import { hash } from "node:crypto";
import { CLOSED_RULES } from "../../contract/collections/collection-rules.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import type { Members } from "../../contract/settings/entry-kind.ts";
import type { CachedEdits, NewEdit } from "../edits/edits.ts";

export const RULE_CHUNK = "mirror-rules-chunk";
/** Fits into a journal line even if every character is escaped. */
const CHUNK_CHARS = 32 * 1024;

type Chunks = Pick<CachedEdits, "get">;

/** @returns the value to store for a state, and the chunks that change */
export function splitRules(
  name: string,
  state: Members | null,
  stored: Chunks,
): { readonly value: Members | null; readonly edits: readonly NewEdit[] } {
  const { rules, layers, localRules, takingOver, beforeTrash, ...others } = state ?? {};
  const text = JSON.stringify({ rules, layers, localRules, takingOver, beforeTrash });
  const count = text.length > CHUNK_CHARS ? Math.ceil(text.length / CHUNK_CHARS) : 0;
  const before = chunksOf(name, stored);
  const edits = Array.from({ length: Math.max(count, before.length) }, (_, at) => ({
    kind: RULE_CHUNK,
    key: `${name}/${at}`,
    value: at < count ? text.slice(at * CHUNK_CHARS, (at + 1) * CHUNK_CHARS) : null,
    collection: name,
    author: "",
  })).filter(({ value }, at) => value !== before[at]);
  return { value: count === 0 ? state : { ...others, rulesHash: hash("sha256", text) }, edits };
}

/** Reads what `splitRules` returned. The mirror is closed while the chunks are those of another state. */
export function joinRules(name: string, value: unknown, stored: Chunks): unknown {
  const { rulesHash, ...others } = membersOf(value);
  if (rulesHash === undefined) return value;
  const text = chunksOf(name, stored).join("");
  return { ...others, ...(hash("sha256", text) === rulesHash ? membersOf(JSON.parse(text)) : { rules: CLOSED_RULES }) };
}

function chunksOf(name: string, stored: Chunks): readonly string[] {
  const chunks: string[] = [];
  for (;;) {
    const value = stored.get(`${name}/${chunks.length}`)?.value;
    if (typeof value !== "string") return chunks;
    chunks.push(value);
  }
}
