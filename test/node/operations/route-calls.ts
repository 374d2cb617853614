/** Finds the operations that hand-written routes call: a node says where it adds each route, and that source is read. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { readFileSync } from "node:fs";
import { getCallSites } from "node:util";
import ts from "typescript";
import { GROUP_ACTIONS } from "../../../node/src/features/federate/groups/action-forms.ts";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import type { addOperationRoutes } from "../../../node/src/web/operation-routes.ts";
import type { RouteDeclaration } from "../../../node/src/web/requests/declarations.ts";

export interface Route {
  readonly method: string;
  readonly url: string;
  readonly config: Partial<RouteDeclaration>;
  readonly file: string;
  /** Names of operations, or `UNKNOWN`. */
  readonly runs: readonly string[];
  readonly previews: readonly string[];
}

/** For a call whose operation the source does not name. */
export const UNKNOWN = "?";

/** The routes that features add while `start` runs. */
export async function routesAddedBy(start: () => Promise<unknown>): Promise<readonly Route[]> {
  const routes = new Map<string, () => Route>();
  const watch = (message: unknown) => {
    const { fastify } = message as { fastify: Parameters<typeof addOperationRoutes>[0] };
    fastify.addHook("onRoute", ({ method: methods, url, config = {}, schema = {} }) => {
      const site = getCallSites(30).find(({ scriptName }) => scriptName.includes("/node/src/"));
      if (!site?.scriptName.includes("/features/") || methods === "HEAD") return;
      const [method, file] = [String(methods), site.scriptName];
      const calls = () => callsIn(registrationAt(file, site.lineNumber), JSON.stringify(schema.body ?? {}));
      routes.set(`${method} ${url}`, () => ({ method, url, config, file, ...calls() }));
    });
  };
  subscribe("fastify.initialization", watch);
  await start().finally(() => unsubscribe("fastify.initialization", watch));
  return Array.from(routes.values(), (read) => read());
}

const sources = new Map<string, ts.SourceFile>();

function registrationAt(file: string, line: number): ts.Node {
  const source =
    sources.get(file) ?? ts.createSourceFile(file, readFileSync(new URL(file), "utf8"), ts.ScriptTarget.Latest, true);
  sources.set(file, source);
  const find = (node: ts.Node): ts.Node | undefined =>
    ts.isCallExpression(node) && source.getLineAndCharacterOfPosition(node.expression.end).line === line - 1
      ? node
      : node.forEachChild(find);
  return find(source)!;
}

function callsIn(registration: ts.Node, bodySchema: string): Pick<Route, "runs" | "previews"> {
  const reached = reachedFrom(registration);
  const words = bodySchema + JSON.stringify(reached.filter(ts.isStringLiteral).map(({ text }) => text));
  const [runs, previews]: [string[], string[]] = [[], []];
  for (const call of reached.filter(ts.isCallExpression)) {
    const [callee, operation] = [call.expression.getText(), call.arguments[2]];
    if (operation === undefined || !["call", "previewCall", "perform"].includes(callee)) continue;
    const names = reachedFrom(operation).flatMap((node) => namesIn(node, words));
    const isPreview = callee === "previewCall" || operation.getText().startsWith("previewOf(");
    (isPreview ? previews : runs).push(...(names.length > 0 ? names : [UNKNOWN]));
  }
  return { runs, previews };
}

/** @param words - has, in quotes, the values that the variable of a template can have */
function namesIn(node: ts.Node, words: string): readonly string[] {
  if (ts.isStringLiteral(node)) return node.text in OPERATIONS ? [node.text] : [];
  if (ts.isIdentifier(node) && node.text === "GROUP_ACTIONS")
    return Object.values(GROUP_ACTIONS).map(({ operation }) => operation);
  if (!ts.isTemplateExpression(node) || !node.head.text.endsWith("-")) return [];
  const pattern = new RegExp(`^${node.head.text}(.+)${node.templateSpans.at(-1)?.literal.text}$`);
  return Object.keys(OPERATIONS).filter((name) => pattern.test(name) && words.includes(name.replace(pattern, '"$1"')));
}

/** The nodes below this one, and below the declarations in its file to which they refer. */
function reachedFrom(start: ts.Node): readonly ts.Node[] {
  const reached = new Set([start]);
  for (const node of reached) {
    node.forEachChild((child) => void reached.add(child));
    const isMember = ts.isPropertyAccessExpression(node.parent) && node.parent.name === node;
    const declared = ts.isIdentifier(node) && !isMember && declarationOf(node.text, node.parent);
    if (declared) reached.add(declared);
  }
  return [...reached];
}

function declarationOf(name: string, scope: ts.Node | undefined): ts.Node | undefined {
  if (scope === undefined) return undefined;
  const binds = (pattern: ts.Node | undefined) => pattern?.getText().split(/\W+/).includes(name);
  if (ts.isForOfStatement(scope) && binds(scope.initializer)) return scope.expression;
  if (ts.isFunctionLike(scope) && scope.parameters.some((one) => binds(one.name))) return undefined;
  const statements = ts.isBlock(scope) || ts.isSourceFile(scope) ? [...scope.statements] : [];
  const variables = statements.filter(ts.isVariableStatement).flatMap((one) => [...one.declarationList.declarations]);
  const declared = [...variables, ...statements.filter(ts.isFunctionDeclaration)];
  return declared.find((one) => binds(one.name)) ?? declarationOf(name, scope.parent);
}
