/**
 * Parses JSON bodies. Duplicate keys are rejected, because parsers differ in which one they use, so one program could
 * validate a value that another never sees. Nesting deeper than the protocol needs is also rejected.
 */
import type { FastifyInstance } from "fastify";
import { HttpProblem } from "../responses/problem.ts";

const MAX_DEPTH = 16;
/** Matches strings, brackets and colons. Other tokens are irrelevant here. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:]/g;

export function addStrictJson(app: FastifyInstance): void {
  const parse = app.getDefaultJsonParser("error", "error");
  app.addContentTypeParser<string>("application/json", { parseAs: "string" }, (request, text, done) => {
    void parse(request, text, (error, value) => {
      const problem = error === null ? jsonProblem(text) : undefined;
      if (problem === undefined) done(error, value);
      else done(new HttpProblem("bad-request", `${problem}: correct the JSON`));
    });
  });
}

/** @param text - must be valid JSON; otherwise, finding the end of strings could take very long */
export function jsonProblem(text: string): string | undefined {
  const open: Set<string>[] = [];
  let last = "";
  for (const [token] of text.matchAll(TOKEN)) {
    if (token.startsWith('"')) last = token;
    else if ("}]".includes(token)) open.pop();
    else if ("{[".includes(token)) {
      if (open.push(new Set()) > MAX_DEPTH) return `the body is nested more than ${MAX_DEPTH} deep`;
    } else if (isDuplicate(last, open.at(-1))) return `the body has the key ${last.slice(0, 64)} twice`;
  }
  return undefined;
}

function isDuplicate(token: string, names: Set<string> | undefined): boolean {
  // The same character can be escaped in several ways.
  const name = token.includes("\\") ? JSON.stringify(JSON.parse(token)) : token;
  const isKnown = names?.has(name) === true;
  names?.add(name);
  return isKnown;
}
