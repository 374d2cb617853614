/**
 * Sets up fencing, which prevents two primaries: a primary may write only while the operator or its successor (the replica
 * that would replace it) keeps confirming it. Also creates the `NodeState`, because all other parts ask `state.fence` whether
 * they may write. See docs/internals/fencing.md.
 */
import { Confirmations } from "../archive/promotion/fencing/confirmations.ts";
import { PrimaryLease } from "../archive/promotion/fencing/primary-lease.ts";
import { Successor } from "../archive/promotion/fencing/successor.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { NodeState } from "../platform/lifecycle/node-state.ts";
import { MemberConnection } from "../platform/outgoing/member-connection.ts";
import { certificateKey } from "../platform/outgoing/spki.ts";
import { memberCredentials } from "./control/member-proof.ts";
import type { Role } from "./role.ts";

interface FencedState {
  readonly state: NodeState;
  /**
   * Answers the primary's requests for confirmation, if this process is the replica that would replace it. Absent if the
   * archive has only one process.
   */
  readonly successor: Successor | undefined;
  /**
   * Obtains the confirmations without which a primary may not write. Set only on the primary of an archive with several
   * processes.
   */
  readonly confirmations: Confirmations | undefined;
}

export function createFencedState({ assigned, member }: Role, identity: NodeIdentity): FencedState {
  if (assigned === undefined) return { state: new NodeState(), successor: undefined, confirmations: undefined };
  const assignment = () => assigned.current(identity);
  const successor = new Successor({ self: assigned.self, assignment, monotonicMs: () => performance.now() });
  if (member !== "primary") return { state: new NodeState(), successor, confirmations: undefined };

  const confirmations: Confirmations = new Confirmations({
    lease: new PrimaryLease(assigned.started, () => ({ monotonicMs: performance.now(), wallMs: Date.now() })),
    connect: (url) => new MemberConnection(url, () => certificateKey(identity.keys().tls.cert)),
    credentials: memberCredentials(identity),
    draining: () => state.draining,
  });
  const state = new NodeState(confirmations);
  confirmations.assign(assignment());
  identity.federation.onChange(() => confirmations.assign(assignment()));

  state.check("primary-unconfirmed", () => {
    const { standing, failure } = confirmations;
    if (standing === "replaced") return "another pod is taking over as the primary, so this one accepts no changes";
    // The problem is reported only after a request for confirmation has failed. Otherwise every primary would report it at
    // its start, since it is unconfirmed until the first answer arrives.
    if (standing !== "unconfirmed" || failure === undefined) return undefined;
    return `changes are refused, because neither the operator nor the successor confirms this primary (${failure})`;
  });
  state.check("primary-confirmed-manually", () =>
    confirmations.standing === "overridden"
      ? "this primary accepts changes although another pod may have replaced it"
      : undefined,
  );
  return { state, successor, confirmations };
}
