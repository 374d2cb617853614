/** A pod of the modelled archive. Its role, its lease and its answers are those of the node; it has no files. */
import type { AdminStatus, PrimaryAssignment } from "@archivestream/node/contract";
import { PrimaryLease } from "../../../node/src/archive/promotion/fencing/primary-lease.ts";
import { Successor } from "../../../node/src/archive/promotion/fencing/successor.ts";
import { isPrimary, needsRestart } from "../../../node/src/archive/promotion/roles.ts";
import { POD_STATUS } from "../../testkit/operator/archive-node-status.ts";
import { type Network, Process } from "./network.ts";

export interface AssigningDocument {
  readonly sequence: number;
  readonly digest: string;
  readonly primary?: PrimaryAssignment;
}

interface Surroundings {
  readonly network: Network;
  readonly random: () => number;
  readonly member: (name: string) => Member;
  /** Called whenever this member may have become able to write. */
  readonly checkWriters: () => void;
}

const CONFIGURED: PrimaryAssignment = { term: 0, state: "Active", name: "alpha-0", url: "" };

export class Member {
  readonly name: string;
  readonly #around: Surroundings;
  /** On its volume. */
  #document: AssigningDocument = { sequence: 0, digest: "" };
  #started = CONFIGURED;
  /** Whether the version in its pod supports fencing. */
  hasFencing = true;
  process!: Process;
  successor!: Successor;
  lease: PrimaryLease | undefined;

  constructor(name: string, around: Surroundings) {
    this.name = name;
    this.#around = around;
    this.#start();
  }

  /** Also while it is frozen, because it could wake at any moment. */
  get mayWrite(): boolean {
    return this.process.isAlive && this.lease?.mayWrite === true;
  }

  get #assignment(): PrimaryAssignment {
    const { fencing, ...assignment } = this.#document.primary ?? CONFIGURED;
    return this.hasFencing && fencing ? { ...assignment, fencing } : assignment;
  }

  restart(): void {
    this.process.isAlive = false;
    this.#start();
    this.#around.checkWriters();
  }

  take(document: AssigningDocument): "taken" | "not-newer" {
    if (document.sequence <= this.#document.sequence) return "not-newer";
    this.#document = document;
    this.lease?.assign(this.#assignment);
    this.#around.checkWriters();
    if (needsRestart(this.#started, this.#assignment, this.name)) {
      this.process.after(3_000 * this.#around.random(), () => this.restart());
    }
    return "taken";
  }

  status(): AdminStatus {
    const { term, state } = this.#assignment;
    const { sequence, digest } = this.#document;
    const fencing = this.hasFencing && { fencing: this.successor.report() };
    const stopping = this.process.isStopping && { isStopping: true as const };
    const role = {
      term,
      state,
      hasSwitchover: true as const,
      ...stopping,
      ...fencing,
      ...(state !== "Active" && { journalBytes: 0 }),
    };
    const member = this.lease ? ({ member: "primary" } as const) : ({ member: "replica", behind: 0 } as const);
    return { ...POD_STATUS, ...member, role, federation: { sequence, digest } };
  }

  #start(): void {
    this.process = new Process(this.name, 0.98 + 0.04 * this.#around.random());
    const { monotonicMs } = this.process;
    this.#started = this.#assignment;
    this.successor = new Successor({ self: this.name, assignment: () => this.#assignment, monotonicMs });
    const now = () => ({ monotonicMs: monotonicMs(), wallMs: monotonicMs() });
    const lease = isPrimary(this.#started, this.name) ? new PrimaryLease(this.#started, now) : undefined;
    this.lease = lease;
    if (lease !== undefined) this.process.every(5_000, () => void this.#ask(lease));
  }

  async #ask(lease: PrimaryLease): Promise<void> {
    const { term, fencing } = lease.assignment;
    if (fencing === undefined) return;
    const { process, successor, name } = this.#around.member(fencing.successor.name);
    const askedAt = lease.now();
    const answer = this.#around.network.call(this.process, process, () => successor.answer({ term, successor: name }));
    lease.fromSuccessor(await answer.catch(() => "unknown" as const), askedAt);
    this.#around.checkWriters();
  }
}
