/**
 * Changes policies for commands and pages. All changes throw `PeerSettingsError`, `SettingsError` and `StorageError`.
 */
import { isDeepStrictEqual } from "node:util";
import type { Entry, Settings } from "../../archive/settings/settings.ts";
import type { PresentNodeId } from "../../contract/identity/present-id.ts";
import type { PolicySetting } from "../../contract/settings/policies.ts";
import { type PolicyFields, withPolicyFields } from "../../model/input/policy-fields.ts";
import { scheduleProblem } from "../../platform/scheduling/schedule.ts";
import { checkUserEntry } from "./entry-owner.ts";
import { PeerSettingsError } from "./errors.ts";
import type { FederationSettings } from "./federation-settings.ts";

export interface PolicyEditorParts {
  readonly settings: Settings;
  readonly federation: FederationSettings;
  readonly nodeId: () => PresentNodeId;
}

export class PolicyEditor {
  readonly #parts: PolicyEditorParts;

  constructor(parts: PolicyEditorParts) {
    this.#parts = parts;
  }

  /** @throws {PeerSettingsError} `POLICY_UNKNOWN` */
  get(name: string): Entry<PolicySetting> {
    const entry = this.#parts.federation.policies.find(({ key }) => key === name);
    if (entry === undefined) throw new PeerSettingsError("POLICY_UNKNOWN", { name });
    return entry;
  }

  /** Adding the same policy again changes nothing. */
  async add(policy: PolicySetting, author: string): Promise<void> {
    const { settings, federation } = this.#parts;
    const { name } = policy;
    const entry = settings.get("policies", name);
    checkUserEntry(federation, "policies", entry);
    if (entry === undefined) return this.#save({ ...policy, createdMs: Date.now() }, author);
    const { createdMs: _createdMs, ...before } = entry.value;
    if (!isDeepStrictEqual(before, policy)) throw new PeerSettingsError("POLICY_EXISTS", { name });
  }

  /** Creates a policy, or replaces all its settings. It keeps its age, which decides among equal priorities. */
  async replace(policy: PolicySetting, author: string): Promise<void> {
    const { settings, federation } = this.#parts;
    const entry = settings.get("policies", policy.name);
    checkUserEntry(federation, "policies", entry);
    await this.#save({ ...policy, createdMs: entry?.value.createdMs ?? Date.now() }, author);
  }

  /** Sets the given fields and keeps the others. */
  async change(name: string, fields: PolicyFields, author: string): Promise<void> {
    const before = this.editable(name);
    const after = policyWith(before, fields);
    // A form shows an empty list, which selects nothing, like an absent one, which selects everything.
    for (const [member, field] of [
      ["peers", "peer"],
      ["include", "collection"],
    ] as const) {
      if (before[member]?.length !== 0 || after[member] !== undefined || fields[field]?.trim() === "all") continue;
      throw new PeerSettingsError("BAD_FIELD", {
        field,
        problem: "the policy selects none so far: name those to copy",
      });
    }
    await this.#save(after, author);
  }

  /** Copied files are kept. */
  async remove(name: string, author: string): Promise<void> {
    this.editable(name);
    await this.#parts.settings.remove("policies", name, author);
  }

  /** @throws {PeerSettingsError} unless users may change the policy */
  editable(name: string): PolicySetting {
    const entry = this.get(name);
    checkUserEntry(this.#parts.federation, "policies", entry);
    return entry.value;
  }

  async #save(policy: PolicySetting, author: string): Promise<void> {
    const { peers = [], include = [], exclude = [] } = policy;
    const nodeId = this.#parts.nodeId();
    if (peers.includes(nodeId)) throw new PeerSettingsError("OWN_NODE_ID", { nodeId });
    const problem = scheduleProblem(policy);
    if (problem !== undefined) throw new PeerSettingsError("BAD_FIELD", { field: "schedule", problem });
    if (include.length > 0 && include.every((collection) => exclude.includes(collection)))
      throw new PeerSettingsError("BAD_FIELD", { field: "exclude", problem: "no collection is left to copy" });
    await this.#parts.settings.save("policies", policy, author);
  }
}

/** @throws {PeerSettingsError} `BAD_FIELD` */
export function policyWith(policy: PolicySetting, fields: PolicyFields): PolicySetting {
  const result = withPolicyFields(policy, fields);
  if ("name" in result) return result;
  throw new PeerSettingsError("BAD_FIELD", { field: result.field, problem: `expected ${result.expected}` });
}
