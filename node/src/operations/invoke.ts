/** Runs an operation for a form, a route or a command: checks the role, the input and the write fence, and writes the audit log. */
import { hash } from "node:crypto";
import type { TObject } from "typebox";
import Value from "typebox/value";
import { type AccessPolicy, requireRole, requireRoleInAnyCollection } from "../archive/access.ts";
import { authorOf, type Caller, hasRole } from "../archive/caller.ts";
import type { AuditLogService } from "../archive/edits/audit-log.ts";
import { patternAdvice } from "../contract/schemas/pattern-advice.ts";
import { schemaErrors } from "../contract/schemas/schema-errors.ts";
import type { RemovedCopies } from "../model/collections/effects.ts";
import { anySignal } from "../platform/lifecycle/any-signal.ts";
import { FenceError, type WriteFence } from "../platform/lifecycle/write-fence.ts";
import { type Permit, Semaphore } from "../platform/limits/semaphore.ts";
import { OperationError } from "./errors.ts";
import {
  type AnyOperation,
  type Call,
  isFenced,
  isUnchanged,
  type Operation,
  type Removal,
  type Removes,
  timeoutOf,
} from "./operation.ts";
import { refuseUnknown } from "./unknown-fields.ts";

export interface InvokeServices {
  /** Absent for a stopped archive, whose collections are not all known. */
  readonly access?: Pick<AccessPolicy, "requireRoleIn" | "has" | "byPublicName" | "isDisplaced" | "isReadable">;
  /** Absent for a stopped archive, which does not know the copies of others. */
  readonly copyRemovals?: {
    readonly assess: (removals: readonly Removal[], signal: AbortSignal) => Promise<RemovedCopies | undefined>;
    readonly during: <Result>(
      removals: readonly Removal[],
      change: () => Promise<Result>,
      signal: AbortSignal,
    ) => Promise<{ readonly result: Result; readonly removed: RemovedCopies | undefined }>;
  };
  /** Only for a stopped archive. */
  readonly collectionOfPublicName?: (name: string) => string | undefined;
  /** Absent for a stopped archive. */
  readonly fence?: WriteFence;
  /** Absent on a read replica, which runs only operations that change nothing. */
  readonly changes?: Pick<AuditLogService, "record">;
}

export interface Invocation {
  readonly caller: Caller;
  readonly isLocal: boolean;
  readonly webUrl?: Call["webUrl"];
  readonly requestId?: Call["requestId"];
  /** Aborts when the caller has gone. */
  readonly left?: AbortSignal;
  /** The operation runs only if this accepts the present `ETag`, which is `undefined` if the resource does not exist. */
  readonly precondition?: ((etag: string | undefined) => boolean) | undefined;
  /** Receives the `ETag` that belongs to the result. */
  readonly onEtag?: ((etag: string | undefined) => void) | undefined;
  /** Receives the promised and the last copies that the operation has removed, if there were any. */
  readonly onRemovedCopies?: ((copies: RemovedCopies) => void) | undefined;
}

/** Whoever can use the socket or the data folder can read the access token. */
export const LOCAL_USER: Invocation = { caller: { kind: "token" }, isLocal: true };

/** By `version`, and then by its key: the changes of a resource take turns, so that none comes between a check and its change. */
const turns = new WeakMap<object, Semaphore>();

/** @throws {AccessError} {OperationError} {FenceError} and what the operation throws */
export async function invoke<Needs, Input extends TObject, Result>(
  operation: Operation<Needs, Input, Result, never>,
  services: NoInfer<Needs> & InvokeServices,
  given: unknown,
  { caller, isLocal, webUrl, requestId, left, precondition, onEtag, onRemovedCopies }: Invocation,
): Promise<Result> {
  const input = admittedInput(operation, services, given, { caller, isLocal }) as never;
  const { audit, version } = operation;
  const isReading = audit === "read-only";
  checkAuditLog(operation, services);
  const timeout = AbortSignal.timeout(timeoutOf(operation));
  // A change is completed even if its caller has gone.
  const signal = isReading && left !== undefined ? anySignal([left, timeout]) : timeout;
  using _turn = isReading || version === undefined ? undefined : await turnOf(version, input, signal);
  checkFence(operation, services, "CHANGE_REFUSED");
  const etag = (): string | undefined => etagOf(version?.read(services, input));
  if (precondition?.(etag()) === false) throw new OperationError("CHANGED_MEANWHILE", {});
  // A tag must not be newer than the result, or `If-Match` would overwrite a change that the caller has not seen.
  if (isReading) onEtag?.(etag());
  const author = authorOf(caller);
  const call = { caller, author, isLocal, webUrl, requestId, signal };
  const { result, removed } = await runChecked(operation, services, input, call).catch((error: unknown) => {
    // The fence may have stopped a later step, after an earlier one was stored.
    checkFence(operation, services, "CHANGE_UNACKNOWLEDGED");
    throw error;
  });
  if (removed !== undefined) onRemovedCopies?.(removed);
  if (!isReading) onEtag?.(etag());
  const change = typeof audit === "function" && !isUnchanged(result) ? audit(input, result, services) : undefined;
  if (change !== undefined) await services.changes?.record(author, change);
  checkFence(operation, services, "CHANGE_UNACKNOWLEDGED");
  return result ?? (null as Result);
}

function checkAuditLog({ audit }: AnyOperation, { changes }: InvokeServices): void {
  if (audit !== "read-only" && changes === undefined)
    throw new TypeError("only the primary makes changes: the route must declare that it runs on the primary");
}

function checkFence(
  operation: AnyOperation,
  { fence }: InvokeServices,
  code: "CHANGE_REFUSED" | "CHANGE_UNACKNOWLEDGED",
): void {
  if (isFenced(operation) && fence?.mayWrite() === false)
    throw new FenceError(code, { mayRestrict: operation.role === "administrator" });
}

async function runChecked<Needs, Input extends TObject, Result>(
  operation: Operation<Needs, Input, Result, never>,
  services: NoInfer<Needs> & InvokeServices,
  input: never,
  call: Call,
): Promise<{ readonly result: Result; readonly removed?: RemovedCopies | undefined }> {
  const run = async (): Promise<Result> => operation.run(services, input, call);
  if (operation.removes === undefined || services.copyRemovals === undefined) return { result: await run() };
  const removals = await operation.removes(services as never, input, call);
  // Decided first, because the change may delete the collections.
  const readable = readableAmong(removals, services, call);
  const { result, removed } = await services.copyRemovals.during(removals, run, call.signal);
  return { result, removed: removed && withNamesIn(readable, removed) };
}

/** The promised and the last copies that an operation would remove now. */
export async function removedCopiesOf(
  { removes }: { readonly removes?: Removes<never, never> },
  services: Pick<InvokeServices, "access" | "copyRemovals">,
  input: never,
  call: Call,
): Promise<RemovedCopies | undefined> {
  if (removes === undefined || services.copyRemovals === undefined) return undefined;
  const removals = await removes(services as never, input, call);
  const found = await services.copyRemovals.assess(removals, call.signal);
  return found && withNamesIn(readableAmong(removals, services, call), found);
}

function readableAmong(
  removals: readonly Removal[],
  { access }: Pick<InvokeServices, "access">,
  { caller }: Call,
): readonly string[] {
  return removals.map(({ collection }) => collection).filter((name) => access?.isReadable(caller, name));
}

/** Nobody here may know what a dark copy contains. */
function withNamesIn(readable: readonly string[], found: RemovedCopies): RemovedCopies {
  const files = found.files.map(({ filename, ...file }) =>
    filename !== undefined && readable.includes(file.collection) ? { ...file, filename } : file,
  );
  return { ...found, files };
}

function etagOf(stored: unknown): string | undefined {
  return stored === undefined ? undefined : `"${hash("sha256", JSON.stringify(stored), "base64url")}"`;
}

function turnOf(
  version: { readonly key?: string },
  input: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<Permit> {
  const turn = turns.get(version) ?? new Semaphore();
  turns.set(version, turn);
  return turn.acquire(version.key && input[version.key], signal);
}

function admittedInput(
  operation: AnyOperation,
  services: InvokeServices,
  given: unknown,
  { caller, isLocal }: Invocation,
): unknown {
  const { role, in: field, localOnly = [] } = operation;
  const schema = operation.input as TObject;
  if (field === undefined) requireRole(caller, role);
  else requireRoleInAnyCollection(caller, role);
  if (localOnly === true && !isLocal) throw new OperationError("LOCAL_ONLY", { field: undefined });
  // Over HTTP, the route has checked the fields of the request.
  if (isLocal) refuseUnknown(given, schema);
  const input = Value.Default(schema, given);
  if (!Value.Check(schema, input)) throw invalidInput(schema, input);
  const local = isLocal || localOnly === true ? undefined : localOnly.find((name) => input[name] !== undefined);
  if (local !== undefined) throw new OperationError("LOCAL_ONLY", { field: local });
  if (field === undefined) return input;
  const named = withOwnName(operation, services, input, caller);
  if (field !== "any-collection") checkCollection(operation, services.access, named[field], { caller, isLocal });
  return named;
}

function withOwnName(
  { role, in: where = "", allowsUnknown }: AnyOperation,
  services: InvokeServices,
  input: Readonly<Record<string, unknown>>,
  caller: Caller,
): Readonly<Record<string, unknown>> {
  const field = where === "any-collection" ? "collection" : where;
  const name = input[field];
  // An attempt to create a collection must not change another one.
  if (typeof name !== "string" || allowsUnknown === "new") return input;
  return { ...input, [field]: ownNameOf(services, name, (own) => hasRole(caller, role, own)) };
}

/**
 * Replaces a public name. To a caller who is not admitted to its collection, it stays a name that no collection has.
 *
 * @throws {OperationError} `NAME_AMBIGUOUS`
 */
export function ownNameOf(
  { access, collectionOfPublicName }: InvokeServices,
  name: string,
  isAdmitted: (own: string) => boolean,
): string {
  const own = access?.byPublicName.get(name) ?? collectionOfPublicName?.(name);
  if (own === undefined || !isAdmitted(own)) return name;
  if (access?.isDisplaced(name)) throw new OperationError("NAME_AMBIGUOUS", { name, own });
  return own;
}

function checkCollection(
  { role, allowsMirrors, allowsUnknown }: AnyOperation,
  access: InvokeServices["access"],
  name: unknown,
  { caller, isLocal }: Invocation,
): void {
  const mayBeUnknown =
    allowsUnknown === "new" ? hasRole(caller, "administrator") : allowsUnknown === "local" && isLocal;
  if (typeof name !== "string") requireRole(caller, role);
  else if (allowsUnknown === "stored" && access?.has(name) === false) requireRole(caller, role, name);
  else if (!mayBeUnknown || access?.has(name)) access?.requireRoleIn(caller, role, name, allowsMirrors);
}

export function invalidInput(schema: TObject, input: unknown): OperationError {
  const errors = schemaErrors(schema, input);
  const [first] = errors;
  const path = first?.instancePath ?? "";
  const invalid = (field: string, problem: string) => new OperationError("BAD_PARAMETERS", { field, problem });
  if (first?.keyword === "required") return invalid(`${path}/${first.params.requiredProperties[0]}`, "is missing");
  if (first?.keyword === "pattern") return invalid(path, patternAdvice(first.params.pattern));
  const allowed = errors.flatMap((error): readonly unknown[] => {
    if (error.instancePath !== path) return [];
    if (error.keyword === "const") return [error.params.allowedValue];
    return error.keyword === "enum" ? error.params.allowedValues : [];
  });
  const isChoice = first?.keyword === "const" || first?.keyword === "enum";
  const problem = isChoice
    ? `must be one of ${allowed.map((value) => JSON.stringify(value)).join(", ")}`
    : first?.message;
  return invalid(path || "/", problem ?? "is wrong");
}
