// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The company sign-in leaves the dashboard for the issuer's pages. The conductor keeps its secrets in a cookie, and checks the answer.

import { get, request } from "../api/http";

/** The key of the page to which the user returns. The issuer knows only one address of the dashboard. */
const RETURN_TO = "ferrite-return-to";

/** Uses the tab's storage. Where the browser forbids that, the user returns to the map. */
function withStorage(use: (storage: Storage) => void) {
  try {
    use(sessionStorage);
  } catch {}
}

/** Returns the issuer, or "" if there is none or the request fails. */
export const readIssuer = () =>
  get<{ issuer: string }>("x/oidc").then(
    ({ issuer }) => issuer,
    () => "",
  );

/** Sends the browser to the issuer. */
export async function startSignIn({ project }: Record<string, string>) {
  const { url } = await request<{ url: string }>("POST", "x/oidc/start", { project: project?.trim() });
  withStorage((storage) => storage.setItem(RETURN_TO, location.hash));
  location.assign(url);
}

/** Trades the issuer's answer for the session cookie. The address names the earlier page even after a refusal, for the next attempt. */
export async function finishSignIn(answer: Record<string, string>) {
  withStorage((storage) => {
    location.replace(`#${storage.getItem(RETURN_TO)?.slice(1) || "map"}`);
    storage.removeItem(RETURN_TO);
  });
  await request("POST", "x/oidc/finish", answer);
}
