/** Creates a member's part in fencing, and the node's state, through which all other parts reach the fence. */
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
  /** Absent if the archive has one process. */
  readonly successor: Successor | undefined;
  /** Set only on the primary of an archive with several processes. */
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
    // Nothing is reported before a question has failed, because a primary that has just started is unconfirmed until its
    // first answer.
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
