/** The user who logs in, and the state of a login that continues at another site. */
import type { Grants, Role } from "../../archive/caller.ts";

export interface Person {
  /** As entered at the login, or as reported by the OpenID provider. */
  readonly name: string;
  /** Identifies the account or the personal token. Unlike the name, it cannot be chosen by the user. */
  readonly identity?: string | undefined;
  /** Absent: full access, as with the node's access token. */
  readonly grants?: Grants | undefined;
  /** The personal token that was used to log in. */
  readonly tokenId?: string | undefined;
  /** Logged in with an account of a provider. */
  readonly hasAccount?: boolean | undefined;
  /** The account's groups that had a role at the login. Its grants follow the current rules for them. */
  readonly groupIds?: readonly string[] | undefined;
}

/** Enough of a session to check whether it is still valid. */
export interface Login extends Pick<Person, "name" | "identity" | "tokenId"> {
  readonly id: string;
  readonly endsAtMs: number;
  /** For an account: it must keep this role in the collection, by default that of a reader. */
  readonly account?:
    | { readonly groupIds: readonly string[]; readonly collection: string; readonly role?: Role }
    | undefined;
}

/** The state that is needed when the user returns from the provider. */
export interface PendingLogin {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
  /** Path of the page to open after the login. */
  readonly next: string;
}
