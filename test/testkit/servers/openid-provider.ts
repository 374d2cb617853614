/** A real OpenID provider on this machine. It accepts any account and password. */
import type { Server } from "node:http";
import { Provider } from "oidc-provider";
import { freePort } from "../free-port.ts";

export interface OpenIdProvider extends AsyncDisposable {
  readonly issuer: string;
  /** Starts serving, for an archive at this address. */
  readonly open: (archiveUrl: string) => Promise<void>;
}

export const CLIENT = { id: "archive", secret: "a secret of the archive" } as const;

export interface ProviderBehaviour {
  /** By default, only UserInfo has the groups. */
  readonly hasGroupsInIdToken?: boolean;
  /** Replaces the response of UserInfo. */
  readonly userInfo?: { readonly status: number; readonly headers?: Record<string, string>; readonly body?: object };
}

/** @param groups - of each account, by its name */
export async function openIdProvider(
  groups: Readonly<Record<string, readonly string[]>>,
  { hasGroupsInIdToken = false, userInfo }: ProviderBehaviour = {},
): Promise<OpenIdProvider> {
  const port = await freePort();
  const issuer = `http://localhost:${port}`;
  let server: Server | undefined;
  return {
    issuer,
    open: async (archiveUrl) => {
      const provider = new Provider(issuer, {
        clients: [
          {
            client_id: CLIENT.id,
            client_secret: CLIENT.secret,
            redirect_uris: [`${archiveUrl}/login/callback`],
            post_logout_redirect_uris: [`${archiveUrl}/`],
          },
        ],
        claims: { openid: ["sub"], profile: ["preferred_username", "groups"], email: ["email"] },
        conformIdTokenClaims: !hasGroupsInIdToken,
        cookies: { keys: ["of a test"] },
        pkce: { required: () => true },
        findAccount: async (_context: unknown, id: string) => ({
          accountId: id,
          claims: async () => ({ sub: id, preferred_username: id, groups: groups[id] ?? [] }),
        }),
      });
      provider.use(async (context, next: () => Promise<void>) => {
        if (userInfo === undefined || context.path !== "/me") return next();
        context.status = userInfo.status;
        context.set(userInfo.headers ?? {});
        context.body = userInfo.body ?? "";
      });
      await new Promise<void>((listening) => {
        server = provider.listen(port, "127.0.0.1", () => listening());
      });
    },
    [Symbol.asyncDispose]: async () => {
      server?.closeAllConnections();
      await new Promise<void>((closed) => (server === undefined ? closed() : server.close(() => closed())));
    },
  };
}
