/** Turns what `GET` returns for a resource into the input of its `PUT`. */
import { isDeepStrictEqual } from "node:util";
import Type, { type TObject, type TSchema } from "typebox";
import Value from "typebox/value";
import { OperationError } from "./errors.ts";
import { type AnyOperation, bindingOf, type Fields } from "./operation.ts";
import { unknownField } from "./unknown-fields.ts";

/** The `PUT` and the `GET` of one path. */
export interface Resource<Needs = never> {
  readonly save: AnyOperation<Needs, never>;
  readonly show: AnyOperation;
}

export function resourceOf<Needs>(
  save: AnyOperation<Needs, never>,
  operations: Readonly<Record<string, AnyOperation>>,
): Resource<Needs> | undefined {
  const [method, path] = bindingOf(save)?.route.split(" ") ?? [];
  if (method !== "PUT") return undefined;
  const show = Object.values(operations).find((one) => bindingOf(one)?.route === `GET ${path}`);
  return show && { save, show };
}

const membersOf = (schema: TSchema | undefined): TObject["properties"] =>
  Type.IsObject(schema) ? schema.properties : {};
const isObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const invalid = (field: string, problem: string) => new OperationError("BAD_PARAMETERS", { field, problem });

/** The members that the results declare beside the settings. */
function readOnlyMembers({ save, show }: Resource): readonly string[] {
  const settings = save.sentBack?.at?.slice(0, 1) ?? Object.keys(membersOf(save.input as TObject));
  const shown = Object.keys({ ...membersOf(show.output), ...membersOf(save.output) });
  return shown.filter((name) => !settings.includes(name));
}

/** For the OpenAPI document. */
export function sentBackText(resource: Resource): string {
  const at = resource.save.sentBack?.at?.join(".");
  const ignored = readOnlyMembers(resource).map((name) => `\`${name}\``);
  const accepted = `It also accepts the response of \`GET\`${at === undefined ? "" : `, with changes in \`${at}\``}.`;
  return ignored.length === 0 ? accepted : `${accepted} Read-only there: ${ignored.join(", ")}.`;
}

/**
 * @param params - of the path
 * @param present - what `GET` returns to the caller now; no members if the resource does not exist
 * @returns the body itself, unless it has the shape of `GET`
 * @throws {OperationError} `BAD_PARAMETERS`
 */
export async function inputOfSentBack<Needs>(
  resource: Resource<Needs>,
  body: unknown,
  needs: Needs,
  params: Fields,
  present: () => Promise<Fields>,
): Promise<unknown> {
  const { save, show } = resource;
  const { at = [], toInput } = save.sentBack ?? {};
  const marks = at.length > 0 ? at.slice(0, 1) : readOnlyMembers(resource);
  if (!isObject(body) || !marks.some((name) => Object.hasOwn(body, name))) return body;
  if (at.length > 0) refuseMisplaced(resource, body, at);
  const settings = settingsIn(body, show.output, at);
  const members = Object.entries(toInput?.(settings, needs, params) ?? settings);
  const input = Object.fromEntries(
    members.filter(([name, value]) => value !== undefined && (at.length > 0 || !marks.includes(name))),
  );
  const unknown = unknownField(save.input as TObject, input);
  if (unknown !== undefined) throw invalid(["", ...at].join("/") + unknown, "is unknown");
  if (at.length === 0) return input;
  const changed = await changedDuplicate(resource, body, { ...params, ...input }, present);
  if (changed !== undefined) throw invalid(`/${changed}`, `is read-only; make changes in /${at.join("/")}`);
  return input;
}

/** A member that repeats a setting, as a crawl's `collection` does, may have its present value or the new one. */
async function changedDuplicate(
  { save }: Resource,
  body: Fields,
  input: Fields,
  present: () => Promise<Fields>,
): Promise<string | undefined> {
  const differing = Object.keys(membersOf(save.input as TObject)).filter(
    // Objects are a status that changes by itself, such as a group's `space` and `members`.
    (name) =>
      body[name] !== undefined && ![body[name]].flat().some(isObject) && !isDeepStrictEqual(body[name], input[name]),
  );
  if (differing.length === 0) return undefined;
  const stored = await present();
  return differing.find((name) => !isDeepStrictEqual(body[name], stored[name]));
}

/** A read-only member may have the name of a setting, as a group's `space` does. Another type shows that the setting was meant. */
function refuseMisplaced({ save, show }: Resource, body: Fields, at: readonly string[]): void {
  for (const name of Object.keys(membersOf(save.input as TObject))) {
    if (body[name] !== undefined && !Value.Check(membersOf(show.output)[name] ?? Type.Never(), body[name]))
      throw invalid(`/${name}`, `belongs in /${at.join("/")}`);
  }
}

function settingsIn(value: unknown, schema: TSchema | undefined, at: readonly string[], pointer = ""): Fields {
  if (!isObject(value)) throw invalid(pointer, "must be an object");
  const [next, ...rest] = at;
  if (next === undefined) return value;
  const declared = membersOf(schema);
  const anyValues = Object.fromEntries(Object.keys(declared).map((name) => [name, Type.Unknown()]));
  const unknown = unknownField(Type.Object(anyValues), value);
  if (unknown !== undefined) throw invalid(pointer + unknown, "is unknown");
  return settingsIn(value[next], declared[next], rest, `${pointer}/${next}`);
}

/** Moves the parameters with which `GET` selects the resource into the body, so that both can use the same URL. */
export function withQueryInBody({ show }: Resource, body: unknown, query: Fields): { body: unknown; query: Fields } {
  if (!isObject(body)) return { body, query };
  const selecting = membersOf(show.input as TObject);
  const { moved = [], kept = [] } = Object.groupBy(Object.entries(query), ([name, value]) =>
    Object.hasOwn(selecting, name) && (body[name] ?? value) === value ? "moved" : "kept",
  );
  return { body: { ...body, ...Object.fromEntries(moved) }, query: Object.fromEntries(kept) };
}
