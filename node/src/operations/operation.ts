/**
 * How a management task is declared. The control socket, the HTTP API, its OpenAPI document and the client derive from
 * these declarations; forms and commands call them. `docs/internals/add-an-operation.md` has an example.
 */

import Type, { type Static, type TNull, type TObject, type TSchema } from "typebox";
import type { Caller, Role } from "../archive/caller.ts";
import type { ChangeDetails } from "../archive/edits/audit-log.ts";
import type { Accepted } from "../contract/schemas/schema-fields.ts";
import type { Effects } from "../model/collections/effects.ts";

/** Who runs an operation, and for how long. */
export interface Call {
  readonly caller: Caller;
  /** The caller's name for the journal and the audit log. */
  readonly author: string;
  /** The caller has a shell on a machine of the archive, and so may name its files and folders. */
  readonly isLocal: boolean;
  /** The address of the archive's pages for this caller; absent for a local one. */
  readonly webUrl?: string | undefined;
  /** The id of the HTTP request. The caller may have chosen it. */
  readonly requestId?: string | undefined;
  /** Aborts at the time limit. For an operation that changes nothing, it also aborts when the caller leaves. */
  readonly signal: AbortSignal;
}

/** The route of an operation in the REST API. Its other input fields are the query of GET and DELETE, or else the body. */
export interface HttpBinding<Result> {
  readonly route: `${"GET" | "PUT" | "POST" | "PATCH" | "DELETE"} /api/v1/${string}`;
  /** The input field for each path parameter that has another name. */
  readonly params?: Readonly<Record<string, string>>;
  /** Default: 204 for the result `null`, otherwise 200. With 204, the result is not sent. */
  readonly status?: 201 | 202 | 204;
  /** For an array: the response has one page of it in this member, in the order of the keys. */
  readonly list?: {
    readonly name: string;
    keyOf(this: void, item: Result extends readonly (infer Item)[] ? Item : never): string;
    /** Without `limit` and `after`, the response has the whole array, in its own order. */
    readonly isWholeByDefault?: true;
  };
  /** A read replica responds itself. Default: it forwards the request to the primary. */
  readonly runsOn?: "any";
}

/** Stored files of one collection that an operation deletes. */
export interface Removal {
  readonly collection: string;
  /** `withdrawn`: the files of a mirror that wait for the consent to their deletion. A list has hashes. */
  readonly files: "all" | "withdrawn" | readonly string[];
}

export type Fields = Readonly<Record<string, unknown>>;

/** The parts of a stopped archive that a command can open. */
export type StoppedPart = "nothing" | "federation" | "invitations" | "withdrawals" | "sessions" | "lists" | "journal";

interface Declaration<Needs, Input extends TObject, Result, PreviewNeeds> {
  /** One line in the imperative, or a noun phrase for what it returns. */
  readonly summary: string;
  readonly description?: string;
  /** Default: no fields. */
  readonly input?: Input;
  /** Describes the result for the OpenAPI document and the client. Nothing is removed from a result. Default: `null`. */
  readonly output?: TSchema;
  /** Needed in the whole archive, unless `in` says otherwise. Default: `administrator`. */
  readonly role?: Role;
  /** The input field that names the collection in which the role is needed. With `any-collection`, `run` checks which. */
  readonly in?: string;
  /** With the role `administrator` in a collection: it may be a mirror, also a dark one. The result has no content. */
  readonly allowsMirrors?: true;
  /**
   * With `in`: the collection need not exist. `new`: for an administrator of the whole archive, who creates it. `local`:
   * for a local user. `stored`: for whoever has the role, because a takedown must reach the files of a collection that is no
   * longer declared. The operation then refuses a name under which nothing is stored.
   */
  readonly allowsUnknown?: "new" | "local" | "stored";
  /** The whole operation, or these input fields, are refused over HTTP: they name local paths, or concern keys. */
  readonly localOnly?: true | readonly string[];
  readonly http?: string | HttpBinding<Result>;
  /** A `PUT` also accepts the result of its path's `GET`. By default, the members that `input` lacks are read-only. */
  readonly sentBack?: {
    /** The path of the member that has the settings. All others are read-only. */
    readonly at?: readonly string[];
    /** For settings that are shown in another form. Neither they nor the caller's role have been checked yet. */
    readonly toInput?: (settings: Fields, needs: Needs, params: Fields) => Fields;
  };
  /** Default: 20 seconds. */
  readonly timeoutMs?: number;
  /** Of the input as JSON. Default: the limit of all request bodies. */
  readonly maxInputBytes?: number;
  /** It also works while no node runs, with this part of the archive. */
  readonly whenStopped?: StoppedPart;
  /** The change is also made on a primary that is not confirmed. Default: only operations that change nothing run there. */
  readonly whenUnconfirmed?: true;
  /** One object for all operations on a kind of resource. */
  readonly version?: {
    /** The input field that identifies the resource, whose changes take turns. Absent: all changes of the kind do. */
    readonly key?: string;
    /** Its stored value, or `undefined`. The digest of that is the `ETag` that `If-Match` refers to. */
    readonly read: (needs: Needs, input: Accepted<Static<Input>>) => unknown;
  };
  readonly run: (needs: Needs, input: Static<Input>, call: Call) => Promise<Result>;
  /**
   * For an operation that removes or reveals something: what `run` would do. It refuses what `run` would refuse, and writes
   * nothing. It needs a running node, so it may use services that `run` lacks in a stopped one.
   */
  readonly preview?: (needs: PreviewNeeds, input: Static<Input>, call: Call) => Promise<Previewed>;
  /**
   * For an operation that deletes stored files: which ones. Its preview and its response then name the promised and the last
   * copies among them. It is called before `run` has checked anything, and only in a running node.
   */
  readonly removes?: Removes<PreviewNeeds, Static<Input>>;
}

export type Removes<Needs, Input> = (
  needs: Needs,
  input: Input,
  call: Call,
) => readonly Removal[] | Promise<readonly Removal[]>;

export interface Operation<Needs = never, Input extends TObject = TObject, Result = unknown, PreviewNeeds = Needs>
  extends Declaration<Needs, Input, Result, PreviewNeeds> {
  readonly input: Input;
  readonly output: TSchema;
  readonly role: Role;
  /**
   * The entry for the audit log, or `undefined` if nothing has changed. `read-only`: it changes nothing. `by-service`:
   * the service writes the entry, because it also makes this change on its own.
   */
  readonly audit: "read-only" | "by-service" | Audit<Needs, Input, Result>;
}

type Audit<Needs, Input extends TObject, Result> = (
  input: Accepted<Static<Input>>,
  result: Result,
  needs: Needs,
) => ChangeDetails | undefined;

/** Members that are left out are zero or empty. */
export type Previewed = Partial<Accepted<Effects>> & Pick<Effects, "canUndo">;

// biome-ignore lint/suspicious/noExplicitAny: inputs and results appear in parameters, so `unknown` would accept no operation
export type AnyOperation<Needs = never, PreviewNeeds = Needs> = Operation<Needs, any, any, PreviewNeeds>;
export type InputOf<O extends { readonly input: TSchema }> = Accepted<Static<O["input"]>>;
export type ResultOf<O extends { readonly run: (...args: never[]) => unknown }> = Awaited<ReturnType<O["run"]>>;

// biome-ignore lint/suspicious/noConfusingVoidType: `run` may return nothing, which `invoke` turns into `null`
type Returned<Output extends TSchema> = Output extends TNull ? void | null : Accepted<Static<Output>>;

/** Checks the result and the names of input fields against the schemas. */
type Typed<Input extends TObject, Output extends TSchema> = {
  readonly output?: Output;
  readonly in?: (keyof Input["properties"] & string) | "any-collection";
  readonly version?: { readonly key?: keyof Input["properties"] & string };
  readonly localOnly?: true | readonly (keyof Input["properties"] & string)[];
};

const DEFAULTS = { input: Type.Object({}), output: Type.Null({ description: "Done" }), role: "administrator" } as const;
type Empty = typeof DEFAULTS.input;

/**
 * Returns the function that declares operations with these services. Write `run` before `audit` and `http`, which use
 * the type of its result.
 */
export function operationsWith<Needs, PreviewNeeds = Needs>() {
  const operation = <
    Input extends TObject = Empty,
    Output extends TSchema = TNull,
    Result extends Returned<Output> = Returned<Output>,
  >(
    declared: Declaration<Needs, Input, Result, PreviewNeeds> &
      Typed<Input, Output> &
      Pick<Operation<Needs, Input, Result>, "audit">,
  ) => ({ ...DEFAULTS, ...declared }) as unknown as Operation<Needs, Input, Result, PreviewNeeds>;
  /** For one that changes nothing, and so has no entry in the audit log. */
  const readOnly = <
    Input extends TObject = Empty,
    Output extends TSchema = TNull,
    Result extends Returned<Output> = Returned<Output>,
  >(
    declared: Declaration<Needs, Input, Result, PreviewNeeds> & Typed<Input, Output>,
  ) => operation<Input, Output, Result>({ ...declared, audit: "read-only" });
  return Object.assign(operation, { readOnly });
}

/** The role in the collection that an input field names. */
export const adminOf = <const Field extends string>(field: Field) => ({ role: "administrator", in: field }) as const;
export const contributorOf = <const Field extends string>(field: Field) =>
  ({ role: "contributor", in: field }) as const;

const withoutChange = new WeakSet<object>();

/** For a result that does not show that the requested state had been reached before. It gets no entry in the audit log. */
export function unchanged<Result extends object>(result: Result): Result {
  const marked = { ...result };
  withoutChange.add(marked);
  return marked;
}

export const isUnchanged = (result: unknown): boolean => withoutChange.has(result as object);

const DEFAULT_TIMEOUT_MS = 20_000;

export function timeoutOf(operation: Pick<Operation, "timeoutMs"> | undefined): number {
  return operation?.timeoutMs ?? DEFAULT_TIMEOUT_MS;
}

/** Whether an unconfirmed primary refuses the operation. */
export function isFenced({ audit, whenUnconfirmed }: AnyOperation): boolean {
  return audit !== "read-only" && whenUnconfirmed !== true;
}

export function bindingOf({ http }: AnyOperation): HttpBinding<readonly unknown[]> | undefined {
  return typeof http === "string" ? { route: http as HttpBinding<unknown>["route"] } : http;
}
