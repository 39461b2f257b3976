// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Configures npm's oidc-provider for web/test, with the provider's own pages for sign-in, consent and devices. Any password is right.
// Each start makes a new key. The variable PROVIDER holds the JSON of providerSettings.

import { generateKeyPairSync, randomBytes, randomUUID } from "node:crypto";
import Provider from "oidc-provider";

const { issuer, secret, redirects, groups, noUserInfo, algorithm } = JSON.parse(process.env.PROVIDER);

const forUsers = {
  redirect_uris: redirects,
  grant_types: ["authorization_code", "urn:ietf:params:oauth:grant-type:device_code"],
};

// A client chooses its access token by the parameter "resource".
const resources = {
  "urn:right": {},
  "urn:other-audience": { audience: "payroll" },
  "urn:hmac": { jwt: { sign: { alg: "HS256", key: randomBytes(32) } } },
  "urn:short-lived": { accessTokenTTL: 1 },
};

const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });

const provider = new Provider(issuer, {
  clients: [
    { ...forUsers, client_id: "confidential", client_secret: secret, id_token_signed_response_alg: algorithm ?? "RS256" },
    { ...forUsers, client_id: "public", token_endpoint_auth_method: "none" },
    { client_id: "pipeline", client_secret: secret, grant_types: ["client_credentials"], response_types: [] },
  ],
  jwks: { keys: [{ ...key, kid: randomUUID() }] },
  enabledJWA: { idTokenSigningAlgValues: ["RS256", "HS256"] },
  pkce: { required: () => true },
  claims: { profile: ["preferred_username", "groups"], email: ["email", "email_verified"] },
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, preferred_username: `${sub}@example.com`, groups: groups[sub] }) }),
  features: {
    userinfo: { enabled: !noUserInfo }, // with it, ID tokens have no claims of the profile
    deviceFlow: { enabled: true },
    clientCredentials: { enabled: true },
    resourceIndicators: {
      getResourceServerInfo: (_, resource) => ({ scope: "", audience: "confidential", accessTokenFormat: "jwt", ...resources[resource] }),
    },
  },
});

// The provider's pages would ask another host for a font.
provider.use(async (ctx, next) => {
  await next();
  if (typeof ctx.body === "string") ctx.body = ctx.body.replace(/@import url\(.*?\);/g, "");
});

const { hostname, port } = new URL(issuer);
provider.listen(port, hostname);
