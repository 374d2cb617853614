/**
 * Parses JSON bodies. Duplicate keys are rejected, because parsers differ in which one they use, so one program could
 * validate a value that another never sees. Nesting deeper than the protocol needs is also rejected.
 */
import type { FastifyInstance, FastifyRequest } from "fastify";
import { HttpProblem } from "../responses/problem.ts";
import { checkJsonValues } from "./body-parts.ts";
import { isSigned } from "./signed-requests.ts";

const MAX_DEPTH = 16;
/** Matches strings, brackets and colons. Other tokens are irrelevant here. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:]/g;

export function addStrictJson(app: FastifyInstance): void {
  app.addContentTypeParser<string>("application/json", { parseAs: "string" }, parserOf(app));
}

/**
 * For the routes of a plugin that take large bodies: a body is parsed only if `admit` did not throw. An unsigned request
 * is checked before its body is read. The caller of a signed one is known only afterwards.
 */
export function admitBeforeParsing(app: FastifyInstance, admit: (request: FastifyRequest) => void): void {
  const parse = parserOf(app);
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("application/json", { parseAs: "string" }, (_request, text, done) => done(null, text));
  app.addHook("onRequest", async (request) => {
    if (!isSigned(request)) admit(request);
  });
  app.addHook("preValidation", async (request) => {
    if (isSigned(request)) admit(request);
    if (typeof request.body === "string") request.body = await parse(request, request.body);
  });
}

function parserOf(app: FastifyInstance) {
  const parse = app.getDefaultJsonParser("error", "error");
  return async (request: FastifyRequest, text: string): Promise<unknown> => {
    checkJsonValues(text);
    const parsed = await new Promise((resolve, reject) => {
      void parse(request, text, (error, value) => (error === null ? resolve(value) : reject(error)));
    });
    const problem = jsonProblem(text);
    if (problem !== undefined) throw new HttpProblem("bad-request", `${problem}: correct the JSON`);
    return parsed;
  };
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
