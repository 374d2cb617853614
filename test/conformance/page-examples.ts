/**
 * The examples in the protocol reference. Each is a code block with a name after its language. Readers do not see the
 * name; the recorder and the tests use it.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { SignedPeerRecord } from "../../node/src/protocol/peer-record.ts";

const FOLDER = resolve(import.meta.dirname, "../../docs/reference/protocol");
const BLOCK = /^```(http|json|text) ([a-z-]+)\n(?:([\s\S]*?)\n)??```$/gm;
/** No line of JSON is longer, unless a single value is. */
const LINE_CHARS = 120;

/** Placeholder for a peer record that another example shows. */
const RECORD_NAME = /^\{(signed )?record of ([AB])\}$/;

export interface Message {
  /** First line, and headers. */
  readonly head: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** All examples by name. */
export function readExamples(): ReadonlyMap<string, string> {
  const examples = new Map<string, string>();
  for (const { text } of pages()) {
    for (const [, , name = "", content = ""] of text.matchAll(BLOCK)) {
      if (examples.has(name)) throw new Error(`two examples are called ${name}`);
      examples.set(name, content);
    }
  }
  return examples;
}

/** Replaces examples by name. @throws {Error} if a page has an example that is not given */
export function writeExamples(examples: ReadonlyMap<string, string>): void {
  for (const { file, text } of pages()) {
    const written = text.replace(BLOCK, (_block, language: string, name: string) => {
      const content = examples.get(name);
      if (content === undefined) throw new Error(`${file}: nothing was recorded for ${name}`);
      return `\`\`\`${language} ${name}\n${content}\n\`\`\``;
    });
    writeFileSync(file, written);
  }
}

function pages(): readonly { readonly file: string; readonly text: string }[] {
  return readdirSync(FOLDER).map((name) => {
    const file = join(FOLDER, name);
    return { file, text: readFileSync(file, "utf8") };
  });
}

/** Request and response of an HTTP example. */
export function messagesOf(example: string): readonly [request: Message, answer: Message] {
  const at = example.indexOf("\n\nHTTP/1.1 ");
  return [messageOf(example.slice(0, at)), messageOf(example.slice(at + 2))];
}

function messageOf(text: string): Message {
  const end = text.indexOf("\n\n");
  const head = end < 0 ? text : text.slice(0, end);
  const headers: Record<string, string> = {};
  for (const line of head.split("\n").slice(1)) {
    const colon = line.indexOf(":");
    headers[line.slice(0, colon).toLowerCase()] = line.slice(colon + 1).trim();
  }
  return { head, headers, body: end < 0 ? "" : text.slice(end + 2) };
}

/** Readable JSON: whatever fits on one line stays on one line. */
export function jsonText(value: unknown, indent = ""): string {
  const line = onOneLine(value);
  if (indent.length + line.length <= LINE_CHARS || typeof value !== "object" || value === null) return line;
  const deeper = `${indent}  `;
  const parts = Array.isArray(value)
    ? value.map((one) => jsonText(one, deeper))
    : Object.entries(value).map(([name, one]) => `${JSON.stringify(name)}: ${jsonText(one, deeper)}`);
  const [open, close] = Array.isArray(value) ? "[]" : "{}";
  return `${open}\n${parts.map((part) => deeper + part).join(",\n")}\n${indent}${close}`;
}

function onOneLine(value: unknown): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(onOneLine).join(", ")}]`;
  const members = Object.entries(value).map(([name, one]) => `${JSON.stringify(name)}: ${onOneLine(one)}`);
  return members.length === 0 ? "{}" : `{ ${members.join(", ")} }`;
}

/** Peer records that have an example of their own, by the name of their node. */
export type KnownRecords = Readonly<Record<"A" | "B", SignedPeerRecord>>;

/** Replaces records that have their own example with their names. */
export function withNames(value: unknown, known: KnownRecords): unknown {
  if (typeof value !== "object" || value === null) return value;
  for (const [node, signed] of Object.entries(known)) {
    if (isDeepStrictEqual(value, signed)) return `{signed record of ${node}}`;
    if (isDeepStrictEqual(value, signed.record)) return `{record of ${node}}`;
  }
  if (Array.isArray(value)) return value.map((one) => withNames(one, known));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withNames(one, known)]));
}

/** The JSON of an example, with the records that it names. */
export function parseExample(text: string, examples: ReadonlyMap<string, string>): unknown {
  return JSON.parse(text, (_key, value: unknown) => {
    const [, signed, node = ""] = (typeof value === "string" && RECORD_NAME.exec(value)) || [];
    if (node === "") return value;
    const known = JSON.parse(examples.get(`record-of-${node.toLowerCase()}`) ?? "") as SignedPeerRecord;
    return signed === undefined ? known.record : known;
  });
}

/** 32 bytes a line. */
export function hexText(bytes: Uint8Array): string {
  const lines = Buffer.from(bytes)
    .toString("hex")
    .match(/.{1,64}/g);
  return (lines ?? []).join("\n");
}

/**
 * What a signature by RFC 9421 covers: a line for each component that `signature-input` names.
 *
 * @param values - of the components, by their names as they are written there, without quotation marks
 */
export function signatureBase(values: Readonly<Record<string, string>>): string {
  const parameters = (values["signature-input"] ?? "").replace(/^asfp=/, "");
  const components = /^\(([^)]*)\)/.exec(parameters)?.[1]?.split(" ") ?? [];
  const lines = components.map((name) => `${name}: ${values[name.replaceAll('"', "")] ?? ""}`);
  return [...lines, `"@signature-params": ${parameters}`].join("\n");
}
