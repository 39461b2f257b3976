// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { base64, get, request } from "../api/http";
import type { Me } from "../api/types";

/** The signed-in user. */
export const me = signal<Me | undefined>(undefined);

/** Reads the user's role and rules, which an admin can change at any time. */
export async function readSession() {
  const now = await get<Me>("x/me");
  if (JSON.stringify(now) !== JSON.stringify(me.peek())) me.value = now;
}

/** Reports whether the user passes a policy rule. This only hides controls; the server enforces the rule. */
export const may = (rule: string) => me.value?.rules.includes(rule) ?? false;

/** Reports whether the conductor has API tokens, and the user may see them. */
export const hasTokens = () => me.value?.auth === "http_basic" && may("token:get");

/** Takes the answer of a company's issuer out of the address and the tab's history, because it holds a code. */
function takeIssuerAnswer() {
  const query = new URLSearchParams(location.search);
  if (!query.has("code") && !query.has("error")) return undefined;
  history.replaceState(null, "", location.pathname);
  return Object.fromEntries(query);
}

/** The query with which the issuer has sent the browser back, if this page began so. */
export const issuerAnswer = takeIssuerAnswer();

/** Gets the session cookie. Only Keystone takes a scope. The reload drops whatever a previous user had loaded. */
export async function signIn({ user, password, ...scope }: Record<string, string>) {
  const Authorization = `Basic ${base64(new TextEncoder().encode(`${user}:${password}`))}`;
  await request("POST", `x/login?${new URLSearchParams(scope)}`, undefined, { Authorization });
  location.reload();
}

/** Deletes the session cookie. */
export async function signOut() {
  await request("POST", "x/logout");
  location.reload();
}
